package io.rollcall.adminui.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.AuthenticationResponse;
import com.nimbusds.openid.connect.sdk.AuthenticationResponseParser;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import java.io.IOException;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An OIDC client that implements the authorization code flow with PKCE (OpenID Connect Core §3.1, RFC 7636).
 *
 * <pre>
 *   1. The console redirects the browser to the provider's sign-in page.
 *   2. The provider redirects the browser back to the console with an authorization code.
 *   3. The console sends the code and the PKCE verifier to the provider, and receives an ID token.
 * </pre>
 *
 * <p>Each request to the provider has a timeout of five seconds. The provider's metadata is not fetched until the first
 * sign-in, so the gateway can start while the provider is down. The metadata is fetched again after the provider has
 * been unreachable. Thread-safe.
 */
public final class OidcClient {

    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int MAX_JWKS_BYTES = 256 * 1024;
    private static final int MAX_NAME_LENGTH = 64;

    private final OidcSettings settings;
    private final ClientID clientId;
    private volatile @Nullable DiscoveredProvider discovered;

    public OidcClient(OidcSettings settings) {
        this.settings = settings;
        this.clientId = new ClientID(settings.clientId());
    }

    private record DiscoveredProvider(OIDCProviderMetadata metadata, IDTokenValidator validator) {}

    /**
     * Returns the URI of the provider's sign-in page. The console redirects the browser to that page to start this
     * attempt.
     *
     * @param callback the URI to which the provider redirects the browser afterwards
     * @throws IOException if the provider is unreachable, or its metadata does not match the configured issuer
     */
    public URI authorizationUri(URI callback, SignInAttempt attempt) throws IOException {
        return new AuthenticationRequest.Builder(ResponseType.CODE, new Scope("openid", "profile"), clientId, callback)
                .endpointURI(discover().metadata().getAuthorizationEndpointURI())
                .state(new State(attempt.state()))
                .nonce(new Nonce(attempt.nonce()))
                .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    /**
     * Completes a sign-in and returns the authenticated user.
     *
     * @param responseUri the full callback URI that the browser requested, including the query
     * @throws IOException if the provider is unreachable
     * @throws OidcSignInException if the provider refuses the sign-in, or the response does not belong to this attempt
     */
    public OidcUser finish(URI callback, URI responseUri, SignInAttempt attempt)
            throws IOException, OidcSignInException {
        try {
            AuthenticationResponse response = AuthenticationResponseParser.parse(responseUri);
            if (!new State(attempt.state()).equals(response.getState())) {
                throw new OidcSignInException("the response's state parameter does not match this sign-in attempt");
            }
            if (!response.indicatesSuccess()) {
                throw new OidcSignInException("the OIDC provider returned the error "
                        + response.toErrorResponse().getErrorObject().getCode());
            }
            AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
            if (code == null) {
                throw new OidcSignInException("the OIDC provider's response contains no authorization code");
            }
            return user(exchange(
                    new AuthorizationCodeGrant(code, callback, new CodeVerifier(attempt.verifier())), attempt));
        } catch (GeneralException | BadJOSEException | JOSEException e) {
            throw new OidcSignInException(String.valueOf(e.getMessage()), e);
        }
    }

    private IDTokenClaimsSet exchange(AuthorizationCodeGrant grant, SignInAttempt attempt)
            throws IOException, GeneralException, BadJOSEException, JOSEException, OidcSignInException {
        DiscoveredProvider provider = discover();
        URI endpoint = provider.metadata().getTokenEndpointURI();
        TokenRequest.Builder request = settings.clientSecret().isEmpty()
                ? new TokenRequest.Builder(endpoint, clientId, grant)
                : new TokenRequest.Builder(
                        endpoint, new ClientSecretBasic(clientId, new Secret(settings.clientSecret())), grant);
        HTTPRequest http = request.build().toHTTPRequest();
        configure(http);
        TokenResponse response;
        try {
            response = OIDCTokenResponseParser.parse(http.send());
        } catch (IOException e) {
            discovered = null; // The endpoint may have moved, so fetch the provider's metadata again.
            throw withTrustHint(e);
        }
        if (!response.indicatesSuccess()) {
            throw new OidcSignInException("the OIDC provider returned the error "
                    + response.toErrorResponse().getErrorObject().getCode());
        }
        OIDCTokenResponse tokens = (OIDCTokenResponse) response.toSuccessResponse();
        return provider.validator().validate(tokens.getOIDCTokens().getIDToken(), new Nonce(attempt.nonce()));
    }

    private OidcUser user(IDTokenClaimsSet token) {
        String rawName = Optional.ofNullable(token.getStringClaim("preferred_username"))
                .orElseGet(() -> token.getSubject().getValue());
        List<String> groups = token.getStringListClaim(settings.groupsClaim());
        // Replace unusual characters to prevent log injection. The name is written to the log, and many providers let
        // users choose their own name.
        String name = rawName.replaceAll("[^\\p{L}\\p{N}._@+ -]", "?");
        return new OidcUser(
                name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)), groups == null ? List.of() : groups);
    }

    private DiscoveredProvider discover() throws IOException {
        DiscoveredProvider cached = discovered;
        if (cached == null) {
            cached = discoverNow();
            discovered = cached;
        }
        return cached;
    }

    private DiscoveredProvider discoverNow() throws IOException {
        Issuer issuer = new Issuer(settings.issuer());
        try {
            OIDCProviderMetadata metadata = OIDCProviderMetadata.resolve(issuer, this::configure);
            var keys = JWKSourceBuilder.create(
                            metadata.getJWKSetURI().toURL(),
                            new DefaultResourceRetriever(
                                    TIMEOUT_MILLIS,
                                    TIMEOUT_MILLIS,
                                    MAX_JWKS_BYTES,
                                    false,
                                    settings.trust().socketFactory().orElse(null)))
                    // Do not prefetch the signing keys before they expire from the cache, because prefetching needs a
                    // background thread.
                    .refreshAheadCache(false)
                    .build();
            var selector = new JWSVerificationKeySelector<SecurityContext>(allowedAlgorithms(), keys);
            return new DiscoveredProvider(metadata, new IDTokenValidator(issuer, clientId, selector, null));
        } catch (GeneralException e) {
            throw new IOException("OIDC discovery for the provider " + issuer + " failed: " + e.getMessage(), e);
        } catch (IOException e) {
            throw withTrustHint(e);
        }
    }

    private IOException withTrustHint(IOException failure) {
        return failure instanceof SSLException tlsFailure ? settings.trust().explain(tlsFailure, "oidc-ca") : failure;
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

    private void configure(HTTPRequest request) {
        settings.trust().socketFactory().ifPresent(request::setSSLSocketFactory);
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setFollowRedirects(false);
    }
}
