package io.rollcall.server.admin.account;

import io.rollcall.server.base.system.Secrets;
import java.security.SecureRandom;
import java.time.Duration;

/**
 * A newly generated API token for the administrator. A gateway imports it once its hash is in the setting
 * {@code admin-token-sha256}.
 */
public record AdminToken(String secret) {
    /** The time for which the token is valid after a gateway has imported it. */
    public static final Duration LIFETIME = ConfiguredToken.LIFETIME;

    public static AdminToken generate(SecureRandom random) {
        return new AdminToken(ApiTokens.generateSecret(random));
    }

    public String sha256() {
        return Secrets.fingerprint(secret);
    }

    @Override
    public String toString() {
        return "AdminToken[" + sha256() + "]";
    }
}
