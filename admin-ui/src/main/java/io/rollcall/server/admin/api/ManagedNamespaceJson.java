package io.rollcall.server.admin.api;

import io.rollcall.join.JoinToken;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.tenant.state.Authority;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A managed namespace, without its encrypted keys.
 *
 * @param credentialLifetime in seconds
 * @param kubernetesJoinToken the join token for pods, which contains no secret
 * @param identities the number of identities that are neither revoked nor expired
 */
record ManagedNamespaceJson(
        String name,
        String createdBy,
        Instant createdAt,
        long credentialLifetime,
        String discoveryCredentials,
        Map<String, String> settings,
        @Nullable Rule kubernetes,
        @Nullable String kubernetesJoinToken,
        List<Ca> cas,
        long identities,
        long outdatedIdentities) {

    static final String BOTH = "both";
    static final String CERTIFICATE = "certificate";

    static ManagedNamespaceJson of(ManagedNamespace namespace, EnrollmentFacade enrollment, Instant now) {
        IssuanceRules settings = namespace.settings();
        KubernetesRule rule = settings.kubernetes();
        List<EnrolledIdentity> identities = enrollment.identities(namespace.name());
        return new ManagedNamespaceJson(
                namespace.name(),
                namespace.createdBy(),
                namespace.createdAt(),
                settings.credentialLifetime().toSeconds(),
                settings.certificateOnlyDiscovery() ? CERTIFICATE : BOTH,
                NamespaceJson.settings(namespace.name(), enrollment),
                rule == null ? null : Rule.of(rule),
                enrollment
                        .kubernetesJoinToken(namespace.name())
                        .map(JoinToken::format)
                        .orElse(null),
                namespace.trusted(now).stream()
                        .map(ca -> Ca.of(ca, namespace.signing(now)))
                        .toList(),
                identities.stream()
                        .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED)
                        .count(),
                identities.stream()
                        .filter(enrollment.outdated(namespace.name(), now))
                        .count());
    }

    record Rule(
            String namespace,
            String serviceAccount,
            String statefulSet,
            String nodeIds,
            String issuer,
            String jwks,
            String jwksCa) {
        static Rule of(KubernetesRule rule) {
            return new Rule(
                    rule.namespace(),
                    rule.serviceAccount(),
                    rule.statefulSet(),
                    rule.nodeIds().toString(),
                    rule.issuer(),
                    rule.jwks(),
                    rule.jwksCa());
        }
    }

    record Ca(
            int generation,
            String state,
            String certificate,
            Instant signsFrom,
            @Nullable Instant retiresAt) {
        static Ca of(Authority ca, Authority signing) {
            String notSigning = ca.generation() < signing.generation() ? "retiring" : "pending";
            return new Ca(
                    ca.generation(),
                    ca.equals(signing) ? "signing" : notSigning,
                    ca.certificate(),
                    ca.signsFrom(),
                    ca.retiresAt());
        }
    }
}
