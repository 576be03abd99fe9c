package io.rollcall.server.tenant.state;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceDefinition.Managed;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which the gateway issues the credentials of a {@link ManagedNamespace}.
 *
 * @param credentialLifetime the lifetime of the certificates and tokens that the gateway issues, in whole seconds from
 *     30 s to 7 days
 * @param certificateOnlyDiscovery whether xDS accepts a client certificate without a token
 * @param kubernetes the rule by which pods enroll, or null if they cannot
 */
public record IssuanceRules(
        Duration credentialLifetime,
        boolean certificateOnlyDiscovery,
        @Nullable KubernetesRule kubernetes) {

    public static final Duration MAX_CREDENTIAL_LIFETIME = Duration.ofDays(7);
    private static final Duration MIN_CREDENTIAL_LIFETIME = Duration.ofSeconds(30);
    private static final Duration MAX_SHORT_LIFETIME = Duration.ofHours(1);
    public static final IssuanceRules DEFAULT = new IssuanceRules(Managed.DEFAULT_LIFETIME, false, null);

    /** @throws IllegalArgumentException if the lifetime is out of range */
    public IssuanceRules {
        if (credentialLifetime.compareTo(MIN_CREDENTIAL_LIFETIME) < 0
                || credentialLifetime.compareTo(MAX_CREDENTIAL_LIFETIME) > 0
                || credentialLifetime.toNanosPart() != 0) {
            throw new IllegalArgumentException("invalid credential lifetime (expected: 30s to 7d, in whole seconds)");
        }
    }

    /**
     * Returns these rules with the values that the definition has.
     *
     * @throws IllegalArgumentException if a value is invalid; the message names it
     */
    public IssuanceRules with(Managed definition) {
        return new IssuanceRules(
                definition.credentialLifetime().orElse(credentialLifetime),
                definition.certificateOnlyDiscovery().orElse(certificateOnlyDiscovery),
                definition.kubernetes().isPresent()
                        ? KubernetesRule.of(definition.kubernetes().get())
                        : kubernetes);
    }

    /** Returns the values by their keys in a namespace's section. */
    Map<String, Object> section() {
        Map<String, Object> section = new HashMap<>();
        section.put(Managed.LIFETIME, credentialLifetime);
        section.put(ExternalTrust.DISCOVERY, certificateOnlyDiscovery);
        if (kubernetes != null) {
            section.put(Managed.KUBERNETES, kubernetes);
        }
        return section;
    }

    /** Returns the keys of the values that differ from the previous rules. */
    public List<String> changesSince(IssuanceRules previous) {
        return NamespaceRecord.changedKeys(previous.section(), section());
    }

    public Duration lifetimeOf(EnrolledIdentity identity) {
        return Comparators.min(credentialLifetime, maxLifetimeOf(identity));
    }

    /** Pods and ephemeral nodes get at most an hour, because their ids pass to other machines. */
    static Duration maxLifetimeOf(EnrolledIdentity identity) {
        return identity.pod() != null || identity.ephemeral() ? MAX_SHORT_LIFETIME : MAX_CREDENTIAL_LIFETIME;
    }

    /** Returns the node ids that are reserved for pods, or null if there are none. */
    public @Nullable NodeIdRange podIds() {
        return kubernetes == null ? null : kubernetes.nodeIds();
    }
}
