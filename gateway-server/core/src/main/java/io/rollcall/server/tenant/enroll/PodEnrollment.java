package io.rollcall.server.tenant.enroll;

import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys.SignedToken;
import io.rollcall.server.tenant.kubernetes.PodToken;
import io.rollcall.server.tenant.state.Conflicts;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.state.Identities;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NodeIdRange;
import java.io.IOException;
import java.time.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Enrolls and renews the pods of a namespace's {@link KubernetesRule}. Thread-safe. */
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
                + " check the rule with 'rollcall namespace show NAMESPACE'");
    }

    /**
     * Returns a retryable refusal if the gateway cannot fetch the rule's signing keys, so that pods do not give up.
     * That refusal reveals that the namespace has a rule. It is therefore sent only if the token names the rule's
     * service account, and any other caller gets the usual refusal.
     */
    private EnrollmentRefusedException unverified(String namespace, KubernetesRule rule, String token) {
        return !keys.areCurrent(namespace, rule) && TokenVerifier.claimsSubject(token, rule.subject())
                ? Reason.UNAVAILABLE.because(
                        "the gateway cannot fetch the keys that verify the service account token; retry later")
                : unverified();
    }

    /** Checks that the token belongs to a pod of the rule's StatefulSet. Reads only memory. */
    PodToken verify(ManagedNamespace namespace, String token) throws EnrollmentRefusedException {
        KubernetesRule rule = namespace.settings().kubernetes();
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

    /** Returns the node that the token proves, or empty if it proves none. Reads only memory. */
    Optional<IdentityName> findNode(ManagedNamespace namespace, String token) {
        try {
            return Optional.of(nodeOf(namespace, verify(namespace, token)));
        } catch (EnrollmentRefusedException unproven) {
            return Optional.empty();
        }
    }

    static IdentityName nodeOf(ManagedNamespace namespace, PodToken token) throws EnrollmentRefusedException {
        NodeIdRange range = Objects.requireNonNull(namespace.settings().podIds());
        long id = range.first() + token.ordinal();
        if (id > range.last()) {
            throw Reason.NO_FREE_NODE_ID.because("pod " + token.pod().name() + " would be node " + id + ", but the"
                    + " Kubernetes rule has only the ids " + range
                    + "; extend it with 'rollcall namespace configure NAMESPACE --kubernetes RULE'");
        }
        return IdentityName.node((int) id);
    }

    /** Returns the identity if this pod has already enrolled the request's key. Reads only memory. */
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

    /** Makes the request's key the identity's key. Blocks while it reads and writes the store. */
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
        if (previous == null) {
            collector.makeSpace(namespace);
        } else {
            requireReplaceable(previous, pod);
            attempt.detail("replaced_key", previous.key());
        }
        limits.countPodKey(namespace.ref(), name);
        EnrolledIdentity identity = attempt.newIdentity(name, null, pod, clock.instant());
        audit.enroll(attempt, () -> identities.put(previous, identity));
        return identity;
    }

    /**
     * Checks that the pod may replace the identity's current key. A deleted pod's token stays valid until it expires,
     * and must not take the identity back from the pod's successor. Kubernetes issues tokens only for a pod that
     * exists, and two pods never have the same name at the same time. The later token therefore belongs to the later
     * pod.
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
        // The times of the tokens are comparable only for pods of the same name. The names differ only if an
        // administrator has changed the rule, and the new pod then takes over.
        if (!isCurrent && holder.name().equals(pod.name())) {
            throw Reason.KUBERNETES_TOKEN_REFUSED.because(previous.name() + " was enrolled with a newer token of "
                    + pod.name() + ", so this token belongs to a deleted pod or has been replaced");
        }
    }
}
