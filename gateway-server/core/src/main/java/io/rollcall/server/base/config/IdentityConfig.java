package io.rollcall.server.base.config;

import java.time.Duration;
import java.util.List;

/**
 * The rules for validating certificates and tokens, both gateway-wide and for each namespace.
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
        Duration jwksOutageTolerance,
        List<NamespaceConfig> namespaces) {
    public IdentityConfig {
        namespaces = List.copyOf(namespaces);
    }

    /** Combines the gateway-wide settings with the given namespaces. */
    public static IdentityConfig from(Settings settings, List<NamespaceConfig> namespaces) {
        return new IdentityConfig(
                settings.get(Setting.DEV),
                settings.get(Setting.TRUST_DOMAIN),
                settings.get(Setting.AUDIENCE),
                settings.get(Setting.MAX_TOKEN_LIFETIME),
                settings.get(Setting.JWKS_REFRESH),
                settings.get(Setting.JWKS_OUTAGE_TOLERANCE),
                namespaces);
    }

    /** Returns a copy with the same gateway-wide settings and the given namespaces. */
    public IdentityConfig withNamespaces(List<NamespaceConfig> others) {
        return new IdentityConfig(
                dev, trustDomain, audience, maxTokenLifetime, jwksRefresh, jwksOutageTolerance, others);
    }

    /** Returns whether this configuration and {@code other} agree on every gateway-wide setting. */
    public boolean hasSameTrustSettings(IdentityConfig other) {
        return withNamespaces(other.namespaces).equals(other);
    }
}
