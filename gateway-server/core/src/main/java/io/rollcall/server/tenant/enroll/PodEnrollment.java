package io.rollcall.server.tenant.enroll;

import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.identity.EnrolledKey;
import io.rollcall.server.tenant.identity.Identities;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys.SignedToken;
import io.rollcall.server.tenant.kubernetes.PodToken;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Enrolls Kubernetes pods and renews their credentials. A pod is accepted if its service account token matches the
 * namespace's {@link KubernetesRule}. Thread-safe.
 */
record PodEnrollment(
        KubernetesKeys keys,
        Supplier<String> trustDomain,
        Identities identities,
        IdentityCollector collector,
        EnrollmentLimits limits,
        EnrollmentAudit audit,
        Clock clock) {

    /**
     * Returns the refusal for a token whose signature could not be verified. The text is the same for all causes, so
     * that it does not reveal which namespaces have a Kubernetes rule.
     */
    static EnrollmentRefusedException unverified() {
        return Reason.KUBERNETES_TOKEN_REFUSED.because("the gateway cannot verify the service account token: the"
                + " namespace does not exist or has no Kubernetes rule, or the rule's cluster has not signed the token;"
                + " if the cluster has just rotated its signing key, retry in a few seconds, and otherwise check the rule"
                + " with 'rollcall namespace show NAMESPACE'");
    }

    /**
     * Returns the refusal for a token whose signature could not be verified. If the cause is that the gateway cannot
     * fetch the Kubernetes cluster's signing keys, the refusal is retryable, so that pods do not give up.
     *
     * <p>The retryable refusal reveals that the namespace has a Kubernetes rule. It is therefore sent only to a caller
     * whose token names the rule's service account. All other callers get the generic refusal.
     */
    private EnrollmentRefusedException unverified(String namespace, KubernetesRule rule, String token) {
        return !keys.areCurrent(namespace, rule) && TokenVerifier.claimsSubject(token, rule.subject())
                ? Reason.UNAVAILABLE.because(
                        "the gateway cannot fetch the keys that verify the service account token; retry later")
                : unverified();
    }

    /** Checks that the token belongs to a pod of the rule's StatefulSet. Reads only memory. */
    PodToken verify(ManagedNamespace namespace, String token) throws EnrollmentRefusedException {
        KubernetesRule rule = namespace.kubernetes();
        if (rule == null) {
            throw unverified();
        }
        SignedToken signed =
                keys.verify(namespace.name(), rule, token).orElseThrow(() -> unverified(namespace.name(), rule, token));
        try {
            return PodToken.check(signed, trustDomain.get(), namespace.name(), rule, clock.instant());
        } catch (RefusedException e) {
            throw Reason.KUBERNETES_TOKEN_REFUSED.because("invalid service account " + e.getMessage());
        }
    }

    /**
     * Returns the node identity under which the pod with this token may enroll, or empty if the token is invalid or
     * does not match the namespace's Kubernetes rule. Reads only memory.
     */
    Optional<IdentityName> findNode(ManagedNamespace namespace, String token) {
        try {
            return Optional.of(nodeOf(namespace, verify(namespace, token)));
        } catch (EnrollmentRefusedException unproven) {
            return Optional.empty();
        }
    }

    static IdentityName nodeOf(ManagedNamespace namespace, PodToken token) throws EnrollmentRefusedException {
        NodeIdRange range = Objects.requireNonNull(namespace.podIds());
        long id = range.first() + token.ordinal();
        if (id > range.last()) {
            throw Reason.NO_FREE_NODE_ID.because(
                    "pod " + token.pod().name() + " would be node " + id + ", but the"
                            + " Kubernetes rule has only the ids " + range
                            + "; an administrator of all namespaces can extend it with 'rollcall namespace configure NAMESPACE --kubernetes RULE'");
        }
        return IdentityName.node((int) id);
    }

    /**
     * Returns the pod's identity if this pod has already enrolled the request's key, in which case the request is only
     * a renewal. Returns empty if the key must be enrolled first. Does not access the store.
     */
    Optional<EnrolledIdentity> renew(ManagedNamespace namespace, IdentityName name, Pod pod, Attempt attempt)
            throws EnrollmentRefusedException {
        Optional<EnrolledIdentity> identity = identities.find(namespace.ref(), name);
        if (identity.isPresent()) {
            IdentityRules.requireNotRevoked(identity.get());
        }
        return identity.filter(found -> found.key().equals(attempt.key())
                && found.pod() != null
                && found.pod().uid().equals(pod.uid()));
    }

    /**
     * Enrolls the request's key as the pod's identity, replacing any previous key. Blocks while it reads and writes the
     * store.
     */
    EnrolledIdentity enroll(ManagedNamespace namespace, IdentityName name, Pod pod, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        limits.countPodEnrollment(namespace.ref(), pod);
        FairPool.Permit permit = limits.startWrite(namespace.ref());
        try (permit) {
            return Conflicts.retry(() -> decide(namespace, name, pod, attempt));
        }
    }

    private EnrolledIdentity decide(ManagedNamespace namespace, IdentityName name, Pod pod, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        if (identities
                .find(namespace.ref(), name)
                .filter(holder -> holder.pod() == null)
                .isPresent()) {
            collector.reclaim(namespace, name::equals);
        }
        EnrolledIdentity previous = identities.findLatest(namespace.ref(), name).orElse(null);
        Optional<EnrolledIdentity> repeated = renew(namespace, name, pod, attempt);
        if (repeated.isPresent()) {
            return repeated.get(); // Another gateway has just enrolled this key.
        }
        EnrolledKey known = identities.findKey(namespace.ref(), attempt.key()).orElse(null);
        if (known != null) {
            IdentityRules.requireNotBlocked(known);
        }
        if (previous == null) {
            collector.makeSpace(namespace);
        } else {
            requireReplaceable(previous, pod);
            attempt.detail("replaced_key", previous.key());
        }
        limits.countPodKey(namespace.ref(), name);
        EnrolledIdentity identity = attempt.newIdentity(name, null, pod, false, clock.instant());
        audit.enroll(attempt, () -> identities.enrollPod(previous, identity));
        return identity;
    }

    /**
     * Checks that the pod may replace the key that is enrolled for its identity.
     *
     * <p>A deleted pod's token stays valid until it expires, and must not be able to take the identity back from the
     * new pod of the same name. The two are distinguished by the times at which their tokens were issued. Kubernetes
     * issues tokens only for a pod that exists, and two pods never have the same name at once, so the later token
     * belongs to the new pod.
     */
    private static void requireReplaceable(EnrolledIdentity previous, Pod pod) throws EnrollmentRefusedException {
        IdentityRules.requireNotRevoked(previous);
        Pod holder = previous.pod();
        if (holder == null) {
            throw Reason.KUBERNETES_TOKEN_REFUSED.because(previous.name() + " was enrolled with a join token; to give"
                    + " its id to pod " + pod.name() + ", an administrator must first run 'rollcall node remove "
                    + previous.namespace().name() + " " + previous.name() + "'");
        }
        boolean isCurrent = holder.uid().equals(pod.uid())
                ? !pod.tokenIssuedAt().isBefore(holder.tokenIssuedAt())
                : pod.tokenIssuedAt().isAfter(holder.tokenIssuedAt());
        // If the request's token is older than the enrolled pod's, refuse it only if both pods have the same name. Two
        // pods with different names get the same node ID only after an administrator has changed the Kubernetes rule.
        // The requesting pod matches the new rule, so it takes over the ID even if its token is older.
        if (!isCurrent && holder.name().equals(pod.name())) {
            throw Reason.KUBERNETES_TOKEN_REFUSED.because(previous.name() + " was enrolled with a newer token of "
                    + pod.name() + ", so this token belongs to a deleted pod or has been replaced");
        }
    }
}
