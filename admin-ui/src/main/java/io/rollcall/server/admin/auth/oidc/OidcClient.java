package io.rollcall.server.admin.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An OIDC client that implements the authorization code flow with PKCE (OpenID Connect Core §3.1, RFC 7636).
 *
 * <pre>
 *   1. The console redirects the browser to the provider's sign-in page.
 *   2. The provider redirects the browser back to the console with an authorization code.
 *   3. The console sends the code and the PKCE verifier to the provider, and receives an ID token.
 *   4. If the ID token lists no groups, the console requests them from the provider's userinfo endpoint.
 * </pre>
 *
 * <p>The provider's metadata is not fetched until the first sign-in, so the gateway can start while the provider is
 * down. The metadata is fetched again after the provider has been unreachable. Thread-safe.
 */
public final class OidcClient {

    /**
     * An ID token that is longer than this is omitted from the sign-out URL, because many servers limit a URL to 8 KiB.
     */
    private static final int MAX_ID_TOKEN_HINT_LENGTH = 7_000;

    private final OidcSettings settings;
    private final ClientID clientId;
    private volatile @Nullable OidcProvider discovered;

    public OidcClient(OidcSettings settings) {
        this.settings = settings;
        this.clientId = new ClientID(settings.clientId());
    }

    /**
     * The console's URIs to which the provider redirects the browser.
     *
     * @param callback the target after sign-in
     * @param signedOut the target after sign-out
     */
    public record RedirectUris(URI callback, URI signedOut) {}

    /**
     * Returns the URI of the provider's sign-in page. The console redirects the browser to that page to start this
     * attempt.
     *
     * @throws IOException if the provider is unreachable, or its metadata does not match the configured issuer
     */
    public URI authorizationUri(URI callback, SignInAttempt attempt) throws IOException {
        Scope scope = new Scope("openid");
        settings.scopes().forEach(scope::add);
        return new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, callback)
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
     * @param code the callback's {@code code} parameter, or null if there is none
     * @param error the callback's {@code error} parameter, or null if there is none
     * @param attempt the attempt that the callback's {@code state} parameter identifies
     * @throws IOException if the provider is unreachable
     * @throws OidcSignInException if the provider refuses the sign-in, or its response cannot be trusted
     */
    public OidcUser finish(RedirectUris uris, @Nullable String code, @Nullable String error, SignInAttempt attempt)
            throws IOException, OidcSignInException {
        if (error != null) {
            throw OidcSignInException.ofError("the provider's sign-in page", error);
        }
        if (code == null || code.isBlank()) {
            throw new OidcSignInException("the callback contains no authorization code");
        }
        OidcProvider provider = discover();
        try {
            OIDCTokens tokens = provider.exchange(new AuthorizationCodeGrant(
                    new AuthorizationCode(code), uris.callback(), new CodeVerifier(attempt.verifier())));
            Map<String, Object> claims = new HashMap<>(provider.validate(tokens.getIDToken(), attempt.nonce()));
            String subject = String.valueOf(claims.get("sub"));
            if (Groups.in(claims, settings.groupsClaim()).names().isEmpty()) {
                claims.putAll(provider.userInfo(tokens.getAccessToken(), subject));
            }
            return OidcUser.of(
                    subject,
                    claims,
                    Groups.in(claims, settings.groupsClaim()),
                    signOutUri(provider, tokens.getIDToken(), uris.signedOut()));
        } catch (ParseException | BadJOSEException | JOSEException e) {
            throw new OidcSignInException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            discovered = null; // The endpoint may have moved, so fetch the provider's metadata again.
            throw e;
        }
    }

    /** Builds a logout request (OpenID Connect RP-Initiated Logout §2). Some providers require the ID token in it. */
    private Optional<URI> signOutUri(OidcProvider provider, JWT idToken, URI signedOut) {
        JWT hint = idToken.serialize().length() <= MAX_ID_TOKEN_HINT_LENGTH ? idToken : null;
        return Optional.ofNullable(provider.metadata().getEndSessionEndpointURI())
                .map(endpoint -> new LogoutRequest(endpoint, hint, null, clientId, signedOut, null, null).toURI());
    }

    private OidcProvider discover() throws IOException {
        OidcProvider provider = discovered;
        if (provider == null) {
            provider = new OidcProvider(settings);
            discovered = provider;
        }
        return provider;
    }
}
