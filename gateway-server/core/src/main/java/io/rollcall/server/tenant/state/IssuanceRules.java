package io.rollcall.server.tenant.state;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceDefinition.Managed;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which the gateway issues the credentials of a {@link ManagedNamespace}.
 *
 * @param explicitLifetime the lifetime that an administrator has set for certificates and tokens, in whole seconds from
 *     30 s to 7 days, or null for the defaults
 * @param certificateOnlyDiscovery whether xDS accepts a client certificate without a token
 * @param kubernetes the rule by which pods enroll, or null if they cannot
 */
public record IssuanceRules(
        @Nullable Duration explicitLifetime,
        boolean certificateOnlyDiscovery,
        @Nullable KubernetesRule kubernetes) {

    public static final Duration MAX_CREDENTIAL_LIFETIME = Duration.ofDays(7);
    private static final Duration MIN_CREDENTIAL_LIFETIME = Duration.ofSeconds(30);
    private static final Duration DEFAULT_LIFETIME = Duration.ofHours(24);

    /**
     * The default lifetime of a pod's credentials, and the maximum lifetime of an ephemeral node's credentials. It is
     * short because these nodes' IDs are reused by other machines, and the machine that had an ID before should soon
     * lose its access.
     */
    static final Duration SHORT_LIFETIME = Duration.ofHours(1);

    public static final IssuanceRules DEFAULT = new IssuanceRules(null, false, null);

    /** @throws IllegalArgumentException if the lifetime is out of range */
    public IssuanceRules {
        if (explicitLifetime != null
                && (explicitLifetime.compareTo(MIN_CREDENTIAL_LIFETIME) < 0
                        || explicitLifetime.compareTo(MAX_CREDENTIAL_LIFETIME) > 0
                        || explicitLifetime.toNanosPart() != 0)) {
            throw new IllegalArgumentException("invalid credential lifetime (expected: 30s to 7d, in whole seconds)");
        }
    }

    /**
     * Returns a copy in which each rule that the namespace's definition specifies is replaced. The other rules are
     * kept.
     *
     * @throws IllegalArgumentException if a value is invalid; the message names it
     */
    public IssuanceRules with(Managed definition) {
        return new IssuanceRules(
                definition.credentialLifetime().isPresent()
                        ? definition.credentialLifetime().get().value()
                        : explicitLifetime,
                definition.certificateOnlyDiscovery().orElse(certificateOnlyDiscovery),
                definition.kubernetes().isPresent()
                        ? KubernetesRule.of(definition.kubernetes().get())
                        : kubernetes);
    }

    /** Returns the rules as a map, whose keys are those of a namespace's YAML definition. */
    Map<String, Object> section() {
        Map<String, Object> section = new HashMap<>();
        section.put(Managed.LIFETIME, new Managed.Lifetime(explicitLifetime));
        section.put(ExternalTrust.DISCOVERY, certificateOnlyDiscovery);
        if (kubernetes != null) {
            section.put(Managed.KUBERNETES, kubernetes);
        }
        return section;
    }

    /**
     * Returns the keys of a namespace's YAML definition whose values differ between these rules and the previous ones.
     */
    public List<String> changesSince(IssuanceRules previous) {
        return NamespaceRecord.changedKeys(previous.section(), section());
    }

    /**
     * Returns the lifetime of the credentials of an identity that is neither a pod nor ephemeral. The credentials of
     * pods and ephemeral nodes never last longer than this.
     */
    public Duration credentialLifetime() {
        return Objects.requireNonNullElse(explicitLifetime, DEFAULT_LIFETIME);
    }

    public Duration podLifetime() {
        return Objects.requireNonNullElse(explicitLifetime, SHORT_LIFETIME);
    }

    public Duration lifetimeOf(EnrolledIdentity identity) {
        if (identity.ephemeral()) {
            return Comparators.min(credentialLifetime(), SHORT_LIFETIME);
        }
        return identity.pod() == null ? credentialLifetime() : podLifetime();
    }

    /** Returns the node ids that are reserved for pods, or null if there are none. */
    public @Nullable NodeIdRange podIds() {
        return kubernetes == null ? null : kubernetes.nodeIds();
    }
}
