package io.rollcall.server.tenant.state;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The configurable settings of a {@link ManagedNamespace}, apart from its quotas.
 *
 * @param credentialLifetime the lifetime of the certificates and tokens that the gateway issues, in whole seconds from
 *     30 s to 7 days
 * @param certificateOnlyDiscovery whether xDS accepts a client certificate without a token
 * @param kubernetes the rule by which pods enroll, or null if they cannot
 * @param bootstrapPolicy {@link #ONCE} or {@link #WHEN_EMPTY}, as in the setting {@code bootstrap-policy}
 */
public record NamespaceSettings(
        Duration credentialLifetime,
        boolean certificateOnlyDiscovery,
        @Nullable KubernetesRule kubernetes,
        String bootstrapPolicy) {
    public static final String ONCE = "once";
    public static final String WHEN_EMPTY = "when-empty";

    public static final Duration MAX_CREDENTIAL_LIFETIME = Duration.ofDays(7);
    private static final Duration MIN_CREDENTIAL_LIFETIME = Duration.ofSeconds(30);
    public static final NamespaceSettings DEFAULT = new NamespaceSettings(Duration.ofHours(1), false, null, ONCE);

    /** @throws IllegalArgumentException if the lifetime is out of range, or the policy is unknown */
    public NamespaceSettings {
        if (credentialLifetime.compareTo(MIN_CREDENTIAL_LIFETIME) < 0
                || credentialLifetime.compareTo(MAX_CREDENTIAL_LIFETIME) > 0
                || credentialLifetime.toNanosPart() != 0) {
            throw new IllegalArgumentException("invalid credential lifetime (expected: 30s to 7d, in whole seconds)");
        }
        if (!ONCE.equals(bootstrapPolicy) && !WHEN_EMPTY.equals(bootstrapPolicy)) {
            throw new IllegalArgumentException("invalid bootstrap policy (expected: once or when-empty)");
        }
    }

    /** @throws IllegalArgumentException if the policy is unknown */
    public NamespaceSettings withBootstrapPolicy(String policy) {
        return new NamespaceSettings(credentialLifetime, certificateOnlyDiscovery, kubernetes, policy);
    }

    /** Returns the node ids that are reserved for pods, or null if there are none. */
    public @Nullable NodeIdRange podIds() {
        return kubernetes == null ? null : kubernetes.nodeIds();
    }
}
