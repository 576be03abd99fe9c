package io.rollcall.server.admin.auth.oidc;

import io.rollcall.server.base.system.Secrets;
import io.rollcall.tls.ServerTrust;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;

/**
 * The settings for signing in through an OIDC provider.
 *
 * @param issuer the provider's issuer URL, which is used for discovery
 * @param trust the CAs that are trusted for the provider's server certificate
 * @param clientId the console's client ID at the provider
 * @param clientSecret supplies the current client secret, which is empty for a public client that relies only on PKCE
 * @param scopes the scopes to request in addition to {@code openid}
 * @param groupsClaim the name or dot-separated path of the claim that lists a user's groups
 */
public record OidcSettings(
        URI issuer,
        ServerTrust trust,
        String clientId,
        Supplier<String> clientSecret,
        List<String> scopes,
        String groupsClaim,
        GroupRoles roles) {

    public OidcSettings {
        scopes = List.copyOf(scopes);
    }

    /**
     * Returns a hash of the settings that determine users' roles. Each OIDC session stores this hash, so changing one
     * of these settings invalidates all OIDC sessions.
     */
    public String version() {
        return Secrets.fingerprint(issuer + " " + clientId + " " + scopes + " " + groupsClaim + " " + roles);
    }

    /** Omits the client secret, so that it cannot end up in a log. */
    @Override
    public String toString() {
        return "OidcSettings[" + issuer + ", " + clientId + "]";
    }
}
