package io.rollcall.server.config;

import java.util.List;

/**
 * The rules for validating certificates and tokens, both gateway-wide and for each namespace.
 *
 * @param settings the gateway-wide settings
 */
public record IdentityConfig(Settings settings, List<NamespaceConfig> namespaces) {
    public IdentityConfig {
        namespaces = List.copyOf(namespaces);
    }

    /** Returns the value of a gateway-wide setting. */
    public <T> T get(Setting<T> setting) {
        return settings.get(setting);
    }

    /** Returns a copy with the same gateway-wide settings and the given namespaces. */
    public IdentityConfig withNamespaces(List<NamespaceConfig> others) {
        return new IdentityConfig(settings, others);
    }

    /**
     * Returns whether this configuration and {@code other} agree on every gateway-wide setting that affects certificate
     * or token validation.
     */
    public boolean hasSameTrustSettings(IdentityConfig other) {
        return settings.isSame(Setting.ReloadMode.TRUST, other.settings);
    }
}
