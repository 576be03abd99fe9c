package io.rollcall.server.base.config;

import java.time.Duration;

/**
 * The gateway-wide rules for validating certificates and tokens.
 *
 * @param dev whether a trust bundle may contain a development CA
 * @param audience the value that a token's {@code aud} claim must include
 * @param jwksOutageTolerance how long fetched signing keys stay active after the last successful fetch
 */
public record IdentityConfig(
        boolean dev,
        String trustDomain,
        String audience,
        Duration maxTokenLifetime,
        Duration jwksRefresh,
        Duration jwksOutageTolerance) {

    public static IdentityConfig from(Settings settings) {
        return new IdentityConfig(
                settings.get(Setting.DEV),
                settings.get(Setting.TRUST_DOMAIN),
                settings.get(Setting.AUDIENCE),
                settings.get(Setting.MAX_TOKEN_LIFETIME),
                settings.get(Setting.JWKS_REFRESH),
                settings.get(Setting.JWKS_OUTAGE_TOLERANCE));
    }
}
