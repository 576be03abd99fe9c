package io.rollcall.adminui;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.rollcall.adminui.oidc.GroupRoles;
import io.rollcall.adminui.oidc.OidcSettings;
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
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/**
 * A fake OIDC provider that signs in the user "anna" without asking for credentials. The provider strictly validates
 * the console's requests, and a test can make the provider issue invalid ID tokens.
 */
public final class FakeOidcProvider implements AutoCloseable {
    private static final String CLIENT = "rollcall";
    private static final String SECRET = "a secret with : and %";

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /** All instances share one signing key, because generating an RSA key takes longer than most tests. */
    private static final RSAKey KEY = newKey();

    private final HttpServer server;
    private final String scheme;
    private final Map<String, Map<String, List<String>>> codes = new ConcurrentHashMap<>();
    public volatile List<String> groups = List.of();
    volatile UnaryOperator<JWTClaimsSet.Builder> claims = UnaryOperator.identity();
    volatile RSAKey signingKey = KEY;

    /** Starts a provider that serves plain HTTP on the loopback interface. */
    public FakeOidcProvider() throws IOException {
        this(HttpServer.create(ANY_PORT, 0), "http");
    }

    private FakeOidcProvider(HttpServer server, String scheme) {
        this.server = server;
        this.scheme = scheme;
        server.createContext("/.well-known/openid-configuration", exchange -> sendJson(exchange, 200, metadata()));
        server.createContext("/keys", exchange -> sendJson(exchange, 200, new JWKSet(KEY).toString()));
        server.createContext("/sign-in", this::signIn);
        server.createContext("/token", this::token);
        server.start();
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
        return new OidcSettings(address(), trust, CLIENT, SECRET, "groups", GroupRoles.parse(roles));
    }

    URI address() {
        return URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    }

    private String metadata() {
        return """
                {"issuer": "%1$s", "authorization_endpoint": "%1$s/sign-in", "token_endpoint": "%1$s/token",
                 "jwks_uri": "%1$s/keys", "response_types_supported": ["code"], "subject_types_supported": ["public"],
                 "id_token_signing_alg_values_supported": ["RS256"]}""".formatted(address());
    }

    private void signIn(HttpExchange exchange) throws IOException {
        Map<String, List<String>> authorizationRequest =
                URLUtils.parseParameters(exchange.getRequestURI().getRawQuery());
        String code = UUID.randomUUID().toString();
        codes.put(code, authorizationRequest);
        exchange.getResponseHeaders()
                .add(
                        "Location",
                        parameter(authorizationRequest, "redirect_uri") + "?code=" + code + "&state="
                                + parameter(authorizationRequest, "state"));
        exchange.sendResponseHeaders(302, -1);
        exchange.close();
    }

    private void token(HttpExchange exchange) throws IOException {
        Map<String, List<String>> tokenRequest =
                URLUtils.parseParameters(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        Map<String, List<String>> authorizationRequest =
                codes.remove(parameter(tokenRequest, "code")); // An authorization code is valid only once.
        if (authorizationRequest == null
                || !hasClientCredentials(exchange)
                || !matchesAuthorizationRequest(authorizationRequest, tokenRequest)) {
            sendJson(exchange, 400, "{\"error\": \"invalid_grant\"}");
            return;
        }
        sendJson(exchange, 200, """
                {"access_token": "unused", "token_type": "Bearer", "id_token": "%s"}""".formatted(idToken(authorizationRequest)));
    }

    /**
     * Checks the HTTP Basic credentials. The client ID and secret must be form-encoded before they are Base64-encoded
     * (RFC 6749 §2.3.1).
     */
    private static boolean hasClientCredentials(HttpExchange exchange) {
        String expected = CLIENT + ":" + java.net.URLEncoder.encode(SECRET, StandardCharsets.UTF_8);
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
        JWTClaimsSet.Builder defaultClaims = new JWTClaimsSet.Builder()
                .issuer(address().toString())
                .subject("4711")
                .audience(CLIENT)
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(60)))
                .claim("nonce", parameter(authorizationRequest, "nonce"))
                .claim("preferred_username", "anna")
                .claim("groups", groups);
        try {
            SignedJWT token = new SignedJWT(
                    new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("only").build(),
                    claims.apply(defaultClaims).build());
            token.sign(new RSASSASigner(signingKey));
            return token.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String parameter(Map<String, List<String>> parameters, String name) {
        return parameters.getOrDefault(name, List.of("")).get(0);
    }

    private static void sendJson(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
