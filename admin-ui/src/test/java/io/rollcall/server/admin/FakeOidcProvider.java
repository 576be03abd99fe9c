package io.rollcall.server.admin;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.rollcall.server.admin.auth.oidc.GroupRoles;
import io.rollcall.server.admin.auth.oidc.OidcSettings;
import io.rollcall.server.base.config.RoleMapping;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A fake OIDC provider that signs in the user "anna" without asking for credentials. The provider strictly validates
 * the console's requests, and a test can make the provider issue invalid ID tokens. Like Dex, the provider sends
 * groups only for the scope {@code groups}. Like Okta, it requires an ID token for sign-out.
 */
public final class FakeOidcProvider implements AutoCloseable {
    private static final String CLIENT = "rollcall";
    private static final String ACCESS_TOKEN = "the-access-token";
    static final String SECRET = "a secret with : and %";

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /** All instances share one signing key, because generating an RSA key takes longer than most tests. */
    private static final RSAKey KEY = newKey();

    private final HttpServer server;
    private final String scheme;
    private final Map<String, Map<String, List<String>>> codes = new ConcurrentHashMap<>();
    private final List<String> idTokens = new CopyOnWriteArrayList<>();
    public volatile List<String> groups = List.of();
    volatile UnaryOperator<JWTClaimsSet.Builder> claims = UnaryOperator.identity();
    volatile String secret = SECRET;
    volatile RSAKey signingKey = KEY;
    volatile Map<String, Object> userInfo = Map.of("sub", "4711");

    /** The client authentication methods in the metadata, as the elements of a JSON array. */
    volatile String advertisedMethods = "\"client_secret_basic\"";

    /** Whether the client is registered for {@code client_secret_post} instead of {@code client_secret_basic}. */
    volatile boolean expectsSecretInBody;

    /** Whether the sign-in page waits for a click on "Continue" instead of redirecting immediately. */
    public volatile boolean waitsForClick;

    volatile boolean supportsSignOut = true;
    volatile boolean failsDiscovery;
    volatile UnaryOperator<String> editKeys = UnaryOperator.identity();
    volatile String keyId = "only";
    volatile String clientErrorDescription = "";
    volatile UnaryOperator<String> editMetadata = UnaryOperator.identity();

    /** The paths of all requests received so far. */
    public final List<String> requests = new CopyOnWriteArrayList<>();

    /** Starts a provider that serves plain HTTP on the loopback interface. */
    public FakeOidcProvider() throws IOException {
        this(HttpServer.create(ANY_PORT, 0), "http");
    }

    private FakeOidcProvider(HttpServer server, String scheme) {
        this.server = server;
        this.scheme = scheme;
        serve(
                "/.well-known/openid-configuration",
                exchange -> sendJson(exchange, failsDiscovery ? 503 : 200, editMetadata.apply(metadata())));
        serve("/keys", exchange -> sendJson(exchange, 200, editKeys.apply(new JWKSet(KEY).toString())));
        serve("/sign-in", this::signIn);
        serve("/token", this::token);
        serve("/userinfo", this::userInfo);
        serve("/sign-out", this::signOut);
        server.start();
    }

    private void serve(String path, HttpHandler handler) {
        server.createContext(path, exchange -> {
            requests.add(path);
            handler.handle(exchange);
        });
    }

    /** Starts a provider that serves HTTPS. */
    static FakeOidcProvider withTls(SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create(ANY_PORT, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new FakeOidcProvider(server, "https");
    }

    static RSAKey newKey() {
        try {
            return new RSAKeyGenerator(2048).keyID("only").generate();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the settings for a console that uses this provider. */
    OidcSettings settings(ServerTrust trust, String roles) {
        return new OidcSettings(
                address(),
                trust,
                CLIENT,
                () -> SECRET,
                List.of("profile", "groups"),
                "groups",
                new GroupRoles(
                        Stream.of(roles.split(", ")).map(FakeOidcProvider::rule).toList()));
    }

    /** Parses {@code GROUP=ROLE} or {@code GROUP=ROLE:NAMESPACE}. */
    private static RoleMapping rule(String text) {
        String[] parts = text.split("[=:]");
        Optional<NamespaceName> namespace = parts.length == 2 ? Optional.empty() : NamespaceName.parse(parts[2]);
        return new RoleMapping(parts[0], parts[1], namespace, Optional.empty());
    }

    URI address() {
        return URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    }

    private String metadata() {
        String signOut = supportsSignOut ? ", \"end_session_endpoint\": \"" + address() + "/sign-out\"" : "";
        return """
                {"issuer": "%1$s", "authorization_endpoint": "%1$s/sign-in", "token_endpoint": "%1$s/token",
                 "jwks_uri": "%1$s/keys", "response_types_supported": ["code"], "subject_types_supported": ["public"],
                 "id_token_signing_alg_values_supported": ["RS256"], "userinfo_endpoint": "%1$s/userinfo",
                 "token_endpoint_auth_methods_supported": [%2$s]%3$s}""".formatted(address(), advertisedMethods, signOut);
    }

    private void signIn(HttpExchange exchange) throws IOException {
        Map<String, List<String>> authorizationRequest =
                URLUtils.parseParameters(exchange.getRequestURI().getRawQuery());
        String code = UUID.randomUUID().toString();
        codes.put(code, authorizationRequest);
        String callback = parameter(authorizationRequest, "redirect_uri") + "?code=" + code + "&state="
                + parameter(authorizationRequest, "state");
        if (waitsForClick) {
            send(exchange, 200, "text/html", "<link rel=icon href=data:,><a href='" + callback + "'>Continue</a>");
        } else {
            redirect(exchange, callback);
        }
    }

    private void userInfo(HttpExchange exchange) throws IOException {
        boolean hasToken =
                ("Bearer " + ACCESS_TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"));
        sendJson(exchange, hasToken ? 200 : 401, hasToken ? JSONObjectUtils.toJSONString(userInfo) : "{}");
    }

    private void signOut(HttpExchange exchange) throws IOException {
        Map<String, List<String>> request =
                URLUtils.parseParameters(exchange.getRequestURI().getRawQuery());
        if (idTokens.contains(parameter(request, "id_token_hint"))) {
            redirect(exchange, parameter(request, "post_logout_redirect_uri"));
        } else {
            sendJson(exchange, 400, "{\"error\": \"invalid_request\"}");
        }
    }

    private void token(HttpExchange exchange) throws IOException {
        Map<String, List<String>> tokenRequest =
                URLUtils.parseParameters(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        if (!hasClientCredentials(exchange, tokenRequest)) {
            int status = exchange.getRequestHeaders().containsKey("Authorization") ? 401 : 400; // RFC 6749 §5.2
            sendJson(
                    exchange,
                    status,
                    JSONObjectUtils.toJSONString(
                            Map.of("error", "invalid_client", "error_description", clientErrorDescription)));
            return;
        }
        Map<String, List<String>> authorizationRequest =
                codes.remove(parameter(tokenRequest, "code")); // An authorization code is valid only once.
        if (authorizationRequest == null || !matchesAuthorizationRequest(authorizationRequest, tokenRequest)) {
            sendJson(exchange, 400, "{\"error\": \"invalid_grant\"}");
            return;
        }
        String idToken = idToken(authorizationRequest);
        idTokens.add(idToken);
        sendJson(exchange, 200, """
                {"access_token": "%s", "token_type": "Bearer", "id_token": "%s"}""".formatted(ACCESS_TOKEN, idToken));
    }

    /**
     * Checks the client's credentials. For HTTP Basic, the client ID and secret must be form-encoded before they are
     * Base64-encoded (RFC 6749 §2.3.1).
     */
    private boolean hasClientCredentials(HttpExchange exchange, Map<String, List<String>> body) {
        if (expectsSecretInBody) {
            return CLIENT.equals(parameter(body, "client_id")) && secret.equals(parameter(body, "client_secret"));
        }
        String expected = CLIENT + ":" + java.net.URLEncoder.encode(secret, StandardCharsets.UTF_8);
        return ("Basic " + Base64.getEncoder().encodeToString(expected.getBytes(StandardCharsets.UTF_8)))
                .equals(exchange.getRequestHeaders().getFirst("Authorization"));
    }

    private static boolean matchesAuthorizationRequest(
            Map<String, List<String>> authorizationRequest, Map<String, List<String>> tokenRequest) {
        String challenge = CodeChallenge.compute(
                        CodeChallengeMethod.S256, new CodeVerifier(parameter(tokenRequest, "code_verifier")))
                .getValue();
        return challenge.equals(parameter(authorizationRequest, "code_challenge"))
                && parameter(authorizationRequest, "redirect_uri").equals(parameter(tokenRequest, "redirect_uri"));
    }

    private String idToken(Map<String, List<String>> authorizationRequest) {
        Instant now = Instant.now();
        boolean hasGroupsScope =
                List.of(parameter(authorizationRequest, "scope").split(" ")).contains("groups");
        JWTClaimsSet.Builder defaultClaims = new JWTClaimsSet.Builder()
                .issuer(address().toString())
                .subject("4711")
                .audience(CLIENT)
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(60)))
                .claim("nonce", parameter(authorizationRequest, "nonce"))
                .claim("preferred_username", "anna")
                .claim("groups", hasGroupsScope ? groups : null);
        try {
            SignedJWT token = new SignedJWT(
                    new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(keyId).build(),
                    claims.apply(defaultClaims).build());
            token.sign(new RSASSASigner(signingKey));
            return token.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String parameter(Map<String, List<String>> parameters, String name) {
        return parameters.getOrDefault(name, List.of("")).getFirst();
    }

    private static void sendJson(HttpExchange exchange, int status, String body) throws IOException {
        send(exchange, status, "application/json", body);
    }

    private static void redirect(HttpExchange exchange, String location) throws IOException {
        exchange.getResponseHeaders().add("Location", location);
        exchange.sendResponseHeaders(302, -1);
        exchange.close();
    }

    private static void send(HttpExchange exchange, int status, String type, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", type);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
