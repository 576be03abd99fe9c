package io.rollcall.server.tenant.enroll;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Striped;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.enroll.EnrollmentRequest.JoinProof;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledKey;
import io.rollcall.server.tenant.identity.Identities;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.time.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Enrolls keys with join tokens. A single compare-and-set transaction counts the token's use, stores the key and
 * assigns the identity. A token therefore enrolls no more keys than it allows, even if a gateway crashes or several
 * gateways receive the token at once (E2). Thread-safe.
 *
 * @param locks the locks that make this gateway process one enrollment per namespace at a time. Concurrent enrollments
 *     would compete for the same free node ID
 */
record TokenEnrollment(
        JoinTokens tokens,
        Identities identities,
        IdentityCollector collector,
        EnrollmentLimits limits,
        EnrollmentAudit audit,
        Clock clock,
        Striped<Lock> locks) {

    /**
     * Returns the refusal for an unknown token. The text is the same for all causes, so that a client without a token
     * cannot find out which namespaces exist.
     */
    static EnrollmentRefusedException unknownToken() {
        return Reason.JOIN_TOKEN_UNKNOWN.because("the gateway has no such join token: it was copied incorrectly, it"
                + " expired more than a week ago, its namespace was deleted, or the gateway was restored; create a new"
                + " one with 'rollcall join-token create NAMESPACE'");
    }

    /** Enrolls the request's key, and returns the key's identity. Blocks while it reads and writes the store. */
    EnrolledIdentity enroll(ManagedNamespace namespace, JoinTokenRecord token, JoinProof proof, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        limits.countTokenRequest(token);
        Lock lock = locks.get(namespace.name());
        FairPool.Permit permit = limits.startWrite(namespace.ref());
        lock.lock();
        try (permit) {
            return Conflicts.retry(() -> decide(namespace, token.id(), proof, attempt));
        } finally {
            lock.unlock();
        }
    }

    private EnrolledIdentity decide(ManagedNamespace namespace, String tokenId, JoinProof proof, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        // Read the join token before the key's record. A client may repeat a request that another gateway is just
        // completing, and that gateway writes both records in one transaction. If this read finds the token used up by
        // that request, the next read is sure to find the key's record. The request is then recognized as a repetition,
        // instead of being refused.
        JoinTokenRecord token = tokens.findLatest(namespace.ref(), tokenId).orElseThrow(TokenEnrollment::unknownToken);
        EnrolledKey known = identities.findKey(namespace.ref(), attempt.key()).orElse(null);
        Optional<EnrolledIdentity> repeated = known == null ? Optional.empty() : repeat(token, known, attempt);
        if (repeated.isPresent()) {
            return repeated.get();
        }
        requireUsable(token, attempt);
        requireKind(token, proof);
        IdentityName claimed = known == null ? proof.identity() : known.identity();
        // Whoever has a member's ID gets that cluster's secrets, so only a token for particular IDs hands one out (E1).
        Set<IdentityName> members = token.options().isForAnyId() ? collector.listedMembers(namespace) : Set.of();
        boolean claimsMember = known == null && claimed != null && members.contains(claimed);
        boolean startsOver =
                claimed != null && proof.acceptsAnyId() && (claimsMember || isLost(namespace, claimed, token, attempt));
        IdentityName kept = startsOver ? null : claimed;
        if (kept != null) {
            requirePermits(token, kept);
        }
        IdentityName required = kept == null ? token.options().identity() : kept;
        IdentityName name = chooseName(namespace, token, required, members);
        attempt.concerns(name);
        if (required != null && known == null && !claimsMember && mayReclaim(namespace, name, token)) {
            collector.reclaim(namespace, name::equals);
        }
        EnrolledIdentity previous = required == null
                ? null
                : identities.findLatest(namespace.ref(), name).orElse(null);
        if (previous == null && claimsMember && !startsOver) {
            throw Reason.KEY_IN_USE.because(name + " is listed as a member of the cluster, and needs a join token that"
                    + " names its ID; " + IdentityRules.readmissionAdvice(namespace.name(), name));
        } else if (previous == null) {
            collector.makeSpace(namespace);
        } else if (kept != null
                && previous.revocation() != null
                && !previous.key().equals(attempt.key())) {
            // The machine asks to keep an identity that is revoked, but the revocation was for a different key. A
            // restored backup may have brought back an old revocation, from before this machine enrolled. Do not refuse
            // with the reason IDENTITY_REVOKED, because the machine's supervisor would then give up for good.
            throw Reason.IDENTITY_IN_USE.because(
                    "another key is enrolled as " + name + ", and was revoked; if this machine should have"
                            + " the ID, an administrator must first run 'rollcall node remove " + namespace.name() + " "
                            + name + "'");
        } else {
            IdentityRules.requireNotRevoked(previous);
            if (!previous.key().equals(attempt.key())) {
                requireReplaceable(previous, token);
                attempt.detail("replaced_key", previous.key());
            }
        }
        // A node that accepts any ID stays ephemeral, so that it can never use another node's disk under a new ID. Only
        // a token for exactly its identity makes it a lasting node.
        boolean isEphemeral = token.options().ephemeral()
                || Boolean.TRUE.equals(proof.ephemeral())
                || (proof.acceptsAnyId() && token.options().identity() == null);
        EnrolledIdentity identity = attempt.newIdentity(name, token, null, isEphemeral, clock.instant());
        audit.enroll(attempt, () -> identities.enroll(token, known, previous, identity));
        return identity;
    }

    /** Refuses a join token that cannot issue the kind of identity that the client needs. */
    private static void requireKind(JoinTokenRecord token, JoinProof proof) throws EnrollmentRefusedException {
        IdentityName named = token.options().identity();
        if (Boolean.TRUE.equals(proof.ephemeral()) && named != null) {
            throw Reason.KEY_IN_USE.because("the join token is for " + named + " alone, whose key must outlast this"
                    + " process; set ROLLCALL_CREDENTIALS to a directory for it. The token has not been used");
        }
        if (Boolean.FALSE.equals(proof.ephemeral()) && token.options().ephemeral()) {
            throw Reason.KEY_IN_USE.because("the join token enrolls ephemeral nodes, but a member with a disk must keep"
                    + " its ID; use a join token that is not ephemeral");
        }
    }

    /**
     * Returns whether a key cannot regain its former ID with a join token for a range of IDs, because another key has
     * that ID, or because the ID is outside the range or reserved for pods.
     */
    private boolean isLost(ManagedNamespace namespace, IdentityName former, JoinTokenRecord token, Attempt attempt)
            throws IOException {
        NodeIdRange range = token.options().nodeIds();
        if (range == null) {
            return false;
        }
        return identities
                .findLatest(namespace.ref(), former)
                .map(holder -> !holder.key().equals(attempt.key()))
                .orElseGet(() -> !range.contains(former, namespace.podIds()));
    }

    /**
     * Returns whether an existing identity may be deleted to free its name for a new key. Even then, the caller deletes
     * the identity only if it is unused. The answer depends on the join token that the new key presents.
     *
     * <p>If the join token is for a range of IDs, the existing identity's key must have expired. An ephemeral node
     * whose key is still valid may merely have lost its connection to the gateway, and may return (E6).
     *
     * <p>If the join token is for exactly this identity, the existing identity must be ephemeral. Any other identity is
     * kept, and the enrollment replaces its key, which also blocks the old key.
     */
    private boolean mayReclaim(ManagedNamespace namespace, IdentityName name, JoinTokenRecord token) {
        return identities
                .find(namespace.ref(), name)
                .filter(holder -> token.options().identity() == null
                        ? holder.state(clock.instant()) == EnrolledIdentity.State.EXPIRED
                        : holder.ephemeral())
                .isPresent();
    }

    /**
     * Handles a key that has enrolled before, and refuses it if it was revoked or replaced.
     *
     * @return the key's identity if the key is still enrolled, as when a client repeats a request whose reply was lost.
     *     Such a repetition does not count as a use of the join token.
     */
    private Optional<EnrolledIdentity> repeat(JoinTokenRecord token, EnrolledKey key, Attempt attempt)
            throws IOException, EnrollmentRefusedException {
        attempt.concerns(key.identity());
        IdentityRules.requireNotBlocked(key);
        Optional<EnrolledIdentity> identity = identities
                .findLatest(key.namespace(), key.identity())
                .filter(found -> found.key().equals(key.key()));
        if (identity.isPresent()) {
            IdentityRules.requireNotRevoked(identity.get());
            requirePermits(token, key.identity());
        }
        return identity.filter(found -> found.state(clock.instant()) == EnrolledIdentity.State.ENROLLED);
    }

    /**
     * Checks that the join token may replace the key that is currently enrolled for an identity. Only a token that
     * names this identity may do so, because it shows that an administrator intends the replacement (E1).
     */
    private static void requireReplaceable(EnrolledIdentity holder, JoinTokenRecord token)
            throws EnrollmentRefusedException {
        if (token.options().identity() == null) {
            throw Reason.IDENTITY_IN_USE.because("another key is enrolled as " + holder.name() + "; "
                    + IdentityRules.readmissionAdvice(token.namespace().name(), holder.name())
                    + ". For a new ID, enroll an empty credentials directory");
        }
        if (holder.ephemeral()) {
            throw Reason.NO_FREE_NODE_ID.because(
                    holder.name() + " belongs to an ephemeral node until that node is gone and its"
                            + " certificate has expired; retry then, or create a join token for another id");
        }
    }

    private static void requirePermits(JoinTokenRecord token, IdentityName name) throws EnrollmentRefusedException {
        if (!token.options().permits(name)) {
            throw Reason.KEY_IN_USE.because("this key belongs to " + name + ", but the join token is for "
                    + token.options().describe() + "; use a token for " + name + ", or an empty credentials directory");
        }
    }

    private void requireUsable(JoinTokenRecord token, Attempt attempt) throws IOException, EnrollmentRefusedException {
        String name = "join token " + token.id();
        String remedy = "; create a new one with 'rollcall join-token create "
                + token.namespace().name() + token.options().asArguments() + "'"
                + (token.options().identity() == null && !token.options().ephemeral()
                        ? ", or with only '--node-id ID' if this machine replaces a node"
                        : "");
        switch (token.state(clock.instant())) {
            case USABLE -> {}
            case EXPIRED ->
                throw Reason.JOIN_TOKEN_EXPIRED.because(
                        name + " expired at " + IdentityRules.seconds(token.expiresAt()) + remedy);
            case REVOKED -> throw Reason.JOIN_TOKEN_REVOKED.because(name + " was revoked" + remedy);
            case USED -> {
                IdentityName user = Objects.requireNonNull(token.lastEnrolled());
                identities
                        .findLatest(token.namespace(), user)
                        .filter(identity -> token.id().equals(identity.joinToken()))
                        .ifPresent(identity -> attempt.detail("used_by_key", identity.key()));
                throw Reason.JOIN_TOKEN_USED.because(name + " was already used "
                        + (token.uses() == 1 ? "by " : token.uses() + " times, last by ") + user + remedy);
            }
        }
    }

    private IdentityName chooseName(
            ManagedNamespace namespace, JoinTokenRecord token, @Nullable IdentityName name, Set<IdentityName> members)
            throws IOException, EnrollmentRefusedException {
        NodeIdRange podIds = namespace.podIds();
        if (name != null) {
            if (podIds != null && podIds.contains(name)) {
                throw Reason.NO_FREE_NODE_ID.because(name + " is reserved for the pods of a Kubernetes rule; enroll"
                        + " an empty credentials directory with a token for another id");
            }
            return name;
        }
        NodeIdRange range = Objects.requireNonNull(token.options().nodeIds());
        Set<IdentityName> skipped = Sets.union(members, collector.awaitingReadmission(namespace));
        Optional<IdentityName> free = identities.firstFree(namespace.ref(), range, podIds, skipped);
        if (free.isEmpty()) {
            free = collector.reclaim(namespace, taken -> range.contains(taken, podIds) && !skipped.contains(taken));
        }
        return free.orElseThrow(() -> Reason.NO_FREE_NODE_ID.because("all node ids from " + range.first() + " to "
                + range.last() + " are taken; free one with 'rollcall node remove " + namespace.name()
                + " ID', or create a join token"
                + " with other --node-ids"));
    }
}
