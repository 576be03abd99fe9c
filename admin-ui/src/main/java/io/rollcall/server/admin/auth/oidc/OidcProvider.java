package io.rollcall.server.admin.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.TokenErrorResponse;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.rollcall.server.access.https.BoundedHttpClient;
import io.rollcall.server.access.token.KeySetReader;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to the endpoints that an OIDC provider lists in its metadata, and validates the responses. Each
 * request has a timeout of five seconds. Thread-safe.
 */
final class OidcProvider {
    private static final Logger log = LoggerFactory.getLogger(OidcProvider.class);
    private static final Map<String, String> ACCEPT_ANY = Map.of("Accept", "*/*");

    private final OidcSettings settings;
    private final ClientID clientId;
    private final BoundedHttpClient http;
    private final OIDCProviderMetadata metadata;
    private final IDTokenValidator validator;

    /** Whether the client secret is sent in the request body instead of the {@code Authorization} header. */
    private volatile boolean postsSecret;

    /** Fetches the provider's metadata (OpenID Connect Discovery §4). */
    OidcProvider(OidcSettings settings) throws IOException {
        this.settings = settings;
        this.clientId = new ClientID(settings.clientId());
        Issuer issuer = new Issuer(settings.issuer());
        this.http = new BoundedHttpClient(settings.trust(), "oidc-ca");
        this.metadata = discover(issuer);
        ResourceRetriever retriever = address -> new Resource(usableKeys(address), null);
        var keys = JWKSourceBuilder.create(metadata.getJWKSetURI().toURL(), retriever)
                .refreshAheadCache(false) // Prefetching the signing keys would need a background thread.
                .build();
        var selector = new JWSVerificationKeySelector<SecurityContext>(allowedAlgorithms(), keys);
        this.validator = new IDTokenValidator(issuer, clientId, selector, null);
        this.postsSecret = !allowsSecret(false) && allowsSecret(true);
    }

    private OIDCProviderMetadata discover(Issuer issuer) throws IOException {
        try {
            var found = OIDCProviderMetadata.parse(http.get(OIDCProviderMetadata.resolveURL(issuer), ACCEPT_ANY));
            if (!issuer.equals(found.getIssuer())) { // OpenID Connect Discovery §4.3
                throw new GeneralException("its metadata names another issuer, " + found.getIssuer());
            }
            return found;
        } catch (GeneralException | IOException e) {
            throw new IOException("OIDC discovery for the provider " + issuer + " failed: " + e.getMessage(), e);
        }
    }

    /** Nimbus refuses a whole key set if one of its keys is malformed, so it receives only the usable ones. */
    private String usableKeys(URL address) throws IOException {
        try {
            return KeySetReader.usableKeys(
                    "the provider's signing keys",
                    http.get(address, ACCEPT_ANY),
                    reason -> log.info("ignoring a signing key of the OIDC provider: {}", reason));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    OIDCProviderMetadata metadata() {
        return metadata;
    }

    /**
     * Exchanges an authorization code for tokens.
     *
     * <p>A provider expects the client secret either in the {@code Authorization} header or in the request body. Its
     * metadata may allow both, and does not reveal which of the two this client was registered with. If the provider
     * refuses the secret in one place, the request is repeated with the secret in the other place. Later requests use
     * the place that worked.
     */
    OIDCTokens exchange(AuthorizationCodeGrant grant) throws IOException, ParseException, OidcSignInException {
        String secret = settings.clientSecret().get();
        boolean inBody = postsSecret;
        HTTPResponse response = send(tokenRequest(grant, secret, inBody).build().toHTTPRequest());
        if (refusesClient(response) && !secret.isEmpty() && allowsSecret(!inBody)) {
            inBody = !inBody;
            response = send(tokenRequest(grant, secret, inBody).build().toHTTPRequest());
        }
        if (!response.indicatesSuccess()) {
            ErrorObject error = TokenErrorResponse.parse(response).getErrorObject();
            List<String> sent = List.of(secret, grant.getAuthorizationCode().getValue());
            throw OidcSignInException.ofTokenError(response.getStatusCode(), error, sent);
        }
        postsSecret = inBody;
        OIDCTokens tokens = OIDCTokenResponse.parse(response).getOIDCTokens();
        if (tokens.getIDToken() == null) {
            throw new OidcSignInException("the token endpoint returned no ID token");
        }
        return tokens;
    }

    private TokenRequest.Builder tokenRequest(AuthorizationCodeGrant grant, String clientSecret, boolean inBody) {
        URI endpoint = metadata.getTokenEndpointURI();
        if (clientSecret.isEmpty()) {
            return new TokenRequest.Builder(endpoint, clientId, grant);
        }
        Secret secret = new Secret(clientSecret);
        return new TokenRequest.Builder(
                endpoint,
                inBody ? new ClientSecretPost(clientId, secret) : new ClientSecretBasic(clientId, secret),
                grant);
    }

    private boolean allowsSecret(boolean inBody) {
        List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
        return methods == null
                || methods.contains(
                        inBody
                                ? ClientAuthenticationMethod.CLIENT_SECRET_POST
                                : ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
    }

    /** Returns whether the response reports a failed client authentication (RFC 6749 §5.2). */
    private static boolean refusesClient(HTTPResponse response) {
        return response.getStatusCode() == HTTPResponse.SC_UNAUTHORIZED
                || (!response.indicatesSuccess() && OAuth2Error.INVALID_CLIENT.equals(ErrorObject.parse(response)));
    }

    /** Validates an ID token and returns its claims (OpenID Connect Core §3.1.3.7). */
    Map<String, Object> validate(JWT idToken, String nonce)
            throws BadJOSEException, JOSEException, OidcSignInException {
        IDTokenClaimsSet token = validator.validate(idToken, new Nonce(nonce));
        Map<String, Object> claims = token.toJSONObject();
        // The claim azp (authorized party) names the client to which the token was issued. It must name this client,
        // and it is required if the token has several audiences. The Nimbus library checks azp only if the claim is
        // present and the token has several audiences, so check the other cases here.
        Object party = claims.get("azp");
        if (party == null ? token.getAudience().size() > 1 : !party.equals(settings.clientId())) {
            throw new OidcSignInException("the ID token's azp claim does not name the client " + clientId);
        }
        return claims;
    }

    /** Returns the claims from the userinfo endpoint, or no claims if the provider has no such endpoint. */
    Map<String, Object> userInfo(AccessToken token, String subject)
            throws IOException, ParseException, OidcSignInException {
        URI endpoint = metadata.getUserInfoEndpointURI();
        if (endpoint == null) {
            return Map.of();
        }
        HTTPResponse response = send(new UserInfoRequest(endpoint, token).toHTTPRequest());
        if (!response.indicatesSuccess()) {
            throw new OidcSignInException(
                    "the ID token lists no groups, and the userinfo endpoint returned HTTP status "
                            + response.getStatusCode());
        }
        Map<String, Object> claims = response.getBodyAsJSONObject();
        if (!subject.equals(claims.get("sub"))) { // OpenID Connect Core §5.3.2
            throw new OidcSignInException("the userinfo response and the ID token have different sub claims");
        }
        return Collections.unmodifiableMap(claims);
    }

    /**
     * Returns the signature algorithms that are accepted for ID tokens. Only asymmetric algorithms are allowed,
     * regardless of what the provider's metadata or a token's header specifies.
     */
    private static Set<JWSAlgorithm> allowedAlgorithms() {
        Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
        algorithms.addAll(JWSAlgorithm.Family.EC);
        return algorithms;
    }

    private HTTPResponse send(HTTPRequest request) throws IOException {
        Map<String, String> headers = new HashMap<>(ACCEPT_ANY);
        request.getHeaderMap().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        BoundedHttpClient.Response received = http.send(request.getURL(), headers, request.getBody());
        HTTPResponse response = new HTTPResponse(received.status());
        response.setHeader("Content-Type", received.contentType());
        response.setBody(received.body());
        return response;
    }
}
