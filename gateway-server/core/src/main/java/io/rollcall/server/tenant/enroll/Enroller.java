package io.rollcall.server.tenant.enroll;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.enroll.EnrollmentRequest.JoinProof;
import io.rollcall.server.tenant.enroll.EnrollmentRequest.PodProof;
import io.rollcall.server.tenant.enroll.EnrollmentRequest.Proof;
import io.rollcall.server.tenant.enroll.EnrollmentRequest.RenewalProof;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledKey;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.kubernetes.PodToken;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles each request on the enrollment port. Verifies the request's proof (a join token, a pod's token or an enrolled
 * key), determines the identity, and issues credentials. Thread-safe.
 *
 * <p>A client that has already enrolled can normally renew its credentials while the store is down, because a renewal
 * reads only from memory. There are two exceptions: if this gateway knows that it has missed changes (R2), and if the
 * renewal {@linkplain EnrolledIdentity#storesRenewalsIn must be stored}.
 *
 * <p>A node proves a renewal with its enrolled key instead of its certificate. A node that was switched off for days
 * has only an expired certificate, and an administrator would otherwise have to enroll it again.
 */
public record Enroller(
        EnrollmentState state,
        TokenEnrollment tokenEnrollment,
        PodEnrollment podEnrollment,
        CredentialIssuer issuer,
        EnrollmentLimits limits,
        EnrollmentAudit audit,
        Predicate<ManagedNamespace> isServed,
        Freshness freshness,
        Clock clock) {
    private static final Logger log = LoggerFactory.getLogger(Enroller.class);
    private static final Duration MIN_WRITE_INTERVAL = Duration.ofSeconds(5);

    /**
     * Handles the body of {@code POST /v1/enroll}. An enrollment blocks while it is written to the store.
     *
     * @param address the client's address, for the audit log
     */
    public IssuedCredentials handle(String body, String address) throws EnrollmentRefusedException {
        Attempt attempt = new Attempt(address);
        try {
            IssuedCredentials issued = issueOrRefuse(EnrollmentRequest.parse(body, clock.instant()), attempt);
            audit.issued(attempt);
            return issued;
        } catch (EnrollmentRefusedException e) {
            audit.refused(attempt, e);
            throw e;
        }
    }

    private IssuedCredentials issueOrRefuse(EnrollmentRequest request, Attempt attempt)
            throws EnrollmentRefusedException {
        try {
            return issue(request, attempt);
        } catch (WriteConflictException _) {
            throw Reason.TOO_MANY_REQUESTS.because("too many nodes are enrolling; retry shortly");
        } catch (IOException e) {
            log.atWarn().addKeyValue("namespace", attempt.namespace()).log("An enrollment failed: {}", e.getMessage());
            throw Reason.UNAVAILABLE.because("the gateway cannot write to its store or its audit log; retry later");
        }
    }

    private IssuedCredentials issue(EnrollmentRequest request, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        attempt.signedBy(request.key(), request.machineName());
        if (!request.isRecent()) {
            state.namespaces().find(request.namespace()).ifPresent(found -> attribute(found, request.proof(), attempt));
            throw request.clockSkew(clock.instant());
        }
        if (freshness.isBehind()) {
            throw Reason.UNAVAILABLE.because("this gateway may have missed a revocation; use another gateway");
        }
        if (state.damaged().affects(request.namespace())) {
            throw Reason.UNAVAILABLE.because(
                    "the namespace's stored data is damaged; contact the gateway's administrator");
        }
        Proven proven = switch (request.proof()) {
            case RenewalProof(var identity) -> renew(request.namespace(), identity, attempt);
            case JoinProof join -> join(request.namespace(), join, attempt);
            case PodProof(var token) -> pod(request.namespace(), token, attempt);
        };
        limits.countIssuance(proven.namespace().ref(), proven.identity().name());
        EnrolledIdentity identity = storeIfRequired(proven.namespace(), proven.identity());
        requireNotClosing(proven.namespace());
        return issuer.issue(proven.namespace(), identity, request);
    }

    /**
     * Refuses the request if the namespace is about to be deleted as idle (E7).
     *
     * <p>Call this method after the enrollment or renewal has been stored. In that order, a deletion cannot miss the
     * request. If the deletion has already begun, this check refuses the request. If it begins later, the gateway that
     * owns the namespace finds the stored enrollment or renewal in its final check for activity, and keeps the
     * namespace.
     */
    private void requireNotClosing(ManagedNamespace namespace) throws EnrollmentRefusedException {
        if (state.namespaces()
                .find(namespace.name())
                .filter(latest -> latest.id().equals(namespace.id())
                        && latest.closingSince().isEmpty())
                .isEmpty()) {
            throw Reason.UNAVAILABLE.because("the namespace is about to be deleted; retry in case it is kept");
        }
    }

    /**
     * Finds the join token or the identity behind a request that is being refused because the sender's clock is wrong.
     * Operators can then see which node is affected.
     *
     * <p>Such a request may also be an old one that an attacker replays. This method therefore uses only cached records
     * and does not change the reply, so a replay causes no read from the store, and reveals nothing to the attacker.
     */
    private void attribute(ManagedNamespace namespace, Proof proof, Attempt attempt) {
        switch (proof) {
            case JoinProof join ->
                state.tokens().find(namespace.ref(), join.secret()).ifPresent(token -> {
                    attempt.presents(token);
                    attempt.provenFor(namespace, issuer.version(namespace));
                });
            case RenewalProof(var identity) -> attribute(namespace, Optional.of(identity), attempt);
            case PodProof(var token) -> attribute(namespace, podEnrollment.findNode(namespace, token), attempt);
        }
    }

    private void attribute(ManagedNamespace namespace, Optional<IdentityName> claimed, Attempt attempt) {
        claimed.flatMap(name -> state.identities().find(namespace.ref(), name))
                .filter(identity -> identity.key().equals(attempt.key()))
                .ifPresent(identity -> {
                    attempt.concerns(identity.name());
                    attempt.provenFor(namespace, issuer.version(namespace));
                });
    }

    private EnrolledIdentity storeIfRequired(ManagedNamespace namespace, EnrolledIdentity identity)
            throws IOException, EnrollmentRefusedException {
        Instant now = clock.instant();
        if (!identity.storesRenewalsIn(namespace)
                || now.isBefore(identity.renewedAt().plus(MIN_WRITE_INTERVAL))) {
            return identity;
        }
        requireCurrentState();
        EnrolledIdentity renewed = identity.renewed(now, identity.authority());
        FairPool.Permit permit = limits.startWrite(identity.namespace());
        try (permit) {
            state.identities().put(identity, renewed);
        }
        return renewed;
    }

    private record Proven(ManagedNamespace namespace, EnrolledIdentity identity) {}

    private Proven renew(String name, IdentityName claimed, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        Optional<ManagedNamespace> namespace = state.namespaces().find(name);
        Optional<EnrolledIdentity> identity = findIdentity(namespace, claimed, attempt);
        if (identity.isEmpty()) {
            requireCurrentState();
            if (limits.mayLookUp()) {
                // Read the store before refusing the key. The key may just have enrolled at another gateway, and still
                // be missing from this gateway's cache. requireCurrentState() does not rule that out, because a gateway
                // needs a few seconds to notice that it no longer receives changes from etcd.
                namespace = state.namespaces().findLatest(name);
                if (namespace.isPresent()) {
                    state.identities().findLatest(namespace.get().ref(), claimed);
                }
                identity = findIdentity(namespace, claimed, attempt);
            }
        }
        if (identity.isEmpty()) {
            Optional<EnrolledKey> known =
                    namespace.flatMap(found -> state.identities().findCachedKey(found.ref(), attempt.key()));
            if (known.isPresent()) {
                IdentityRules.requireNotBlocked(known.get());
            } else {
                namespace.ifPresent(named -> attempt.claims(named, claimed));
            }
            String cause = known.isPresent()
                    ? "the identity was removed"
                    : "the gateway was restored, or the identity or its namespace was removed";
            // The error message uses the placeholder NAMESPACE instead of the namespace's real name. The message is
            // also written to the audit log, and an unauthenticated sender must not be able to put a tenant's name
            // there (I1).
            throw Reason.NOT_ENROLLED.because("this key is not enrolled as " + claimed + ": " + cause + "; "
                    + IdentityRules.readmissionAdvice("NAMESPACE", claimed));
        }
        attempt.concerns(claimed);
        accept(namespace.orElseThrow(), attempt);
        IdentityRules.requireRenewable(state.renewals().withLastRenewal(identity.get()), clock.instant());
        if (identity.get().pod() != null) {
            throw Reason.KUBERNETES_TOKEN_REFUSED.because(
                    claimed + " is a pod, and needs its service account token to renew");
        }
        return new Proven(namespace.get(), identity.get());
    }

    private Optional<EnrolledIdentity> findIdentity(
            Optional<ManagedNamespace> namespace, IdentityName claimed, Attempt attempt) {
        return namespace
                .flatMap(found -> state.identities().find(found.ref(), claimed))
                .filter(found -> found.key().equals(attempt.key()));
    }

    private Proven join(String name, JoinProof proof, Attempt attempt) throws IOException, EnrollmentRefusedException {
        JoinToken.Secret secret = proof.secret();
        requireCurrentState();
        if (findToken(name, secret).isEmpty() && limits.mayLookUp()) {
            // The token is not in this gateway's cache. Look in the store, because a script may have created the token
            // at another gateway only milliseconds ago.
            Optional<ManagedNamespace> latest = state.namespaces().findLatest(name);
            if (latest.isPresent()) {
                state.tokens().findLatest(latest.get().ref(), secret.id());
            }
        }
        ManagedNamespace namespace = state.namespaces().find(name).orElseThrow(TokenEnrollment::unknownToken);
        JoinTokenRecord token = state.tokens().find(namespace.ref(), secret).orElseThrow(TokenEnrollment::unknownToken);
        attempt.presents(token);
        accept(namespace, attempt);
        return new Proven(namespace, tokenEnrollment.enroll(namespace, token, proof, attempt));
    }

    /**
     * Enrolls or renews a pod. Any workload in the Kubernetes cluster can obtain a validly signed service account
     * token. This method therefore checks that the token belongs to the StatefulSet that may enroll in the namespace,
     * and only then lets {@link #accept} attribute the request to the namespace. Unrelated workloads thus cannot use up
     * the tenant's rate limits, or write to its audit log.
     */
    private Proven pod(String name, String serviceAccountToken, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        ManagedNamespace namespace;
        PodToken token;
        try {
            namespace = state.namespaces().find(name).orElseThrow(PodEnrollment::unverified);
            token = podEnrollment.verify(namespace, serviceAccountToken);
        } catch (EnrollmentRefusedException refusal) {
            // A pod does not retry after this refusal, so make sure that the refusal is not caused by an outdated
            // cache. An administrator may just have allowed pods to enroll, by setting the namespace's Kubernetes rule
            // at another gateway. Read the namespace from the store, and verify the token again.
            requireCurrentState();
            if (!limits.mayLookUp()) {
                throw refusal;
            }
            namespace = state.namespaces().findLatest(name).orElseThrow(PodEnrollment::unverified);
            token = podEnrollment.verify(namespace, serviceAccountToken);
        }
        attempt.detail("pod", token.pod().name());
        attempt.detail("pod_uid", token.pod().uid());
        accept(namespace, attempt);
        IdentityName node = PodEnrollment.nodeOf(namespace, token);
        attempt.concerns(node);
        Optional<EnrolledIdentity> renewed = podEnrollment.renew(namespace, node, token.pod(), attempt);
        if (renewed.isPresent()) {
            return new Proven(namespace, renewed.get());
        }
        requireCurrentState();
        return new Proven(namespace, podEnrollment.enroll(namespace, node, token.pod(), attempt));
    }

    private Optional<JoinTokenRecord> findToken(String name, JoinToken.Secret secret) {
        return state.namespaces().find(name).flatMap(namespace -> state.tokens().find(namespace.ref(), secret));
    }

    /**
     * Records which namespace a request belongs to, and checks that this gateway can issue credentials for that
     * namespace. Call this method only after the request's token or key has been verified, because the errors that it
     * throws reveal that the namespace exists.
     */
    private void accept(ManagedNamespace namespace, Attempt attempt) throws EnrollmentRefusedException {
        attempt.provenFor(namespace, issuer.version(namespace));
        if (!isServed.test(namespace)) {
            throw Reason.UNAVAILABLE.because("this gateway does not serve the namespace yet; retry shortly");
        }
        issuer.requireCanIssue(namespace);
    }

    /**
     * Makes the client retry if this gateway has lost contact with its store. The gateway then cannot store an
     * enrollment, and cannot be sure that an unknown key or token does not exist.
     */
    private void requireCurrentState() throws EnrollmentRefusedException {
        if (!freshness.age().isZero()) {
            throw Reason.UNAVAILABLE.because("this gateway has lost contact with its store; retry later");
        }
    }
}
