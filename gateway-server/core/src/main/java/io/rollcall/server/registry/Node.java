package io.rollcall.server.registry;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's entry in the registry.
 *
 * @param statusSince the wall-clock time at which the node entered {@code status}, became unready, or ceased to be
 *     unready. It is used for display and for the cluster's health, but never to expire a lease
 * @param epoch the bootstrap epoch in which the node last registered
 * @param joinedAt the wall-clock time at which this session began, or the one that it continues from an earlier epoch.
 *     It is used for display and for the cluster's health, but never to expire a lease
 * @param revision the revision at which this entry last changed
 * @param timing the heartbeat interval and node timeout of the session. They are stored so that a gateway that takes
 *     over the namespace honors the lease that the node was promised, even if its own settings differ (T1)
 * @param lapses the latest series of occasions on which the node stopped serving, or null if there is none
 * @param succession null unless the node has taken the place of another, or has given up its own
 * @param silence null while the node is active, and in an entry that an earlier release has stored
 */
public record Node(
        Session session,
        NodeDetails details,
        NodeStatus status,
        Instant statusSince,
        long epoch,
        Instant joinedAt,
        long revision,
        NodeRole role,
        LeaseTiming timing,
        @Nullable Lapses lapses,
        @Nullable Succession succession,
        @Nullable Silence silence) {
    private static final BoundedInterner<LeaseTiming> TIMINGS = new BoundedInterner<>(512);

    public Node {
        // Most nodes never change status, so statusSince equals joinedAt. Reusing one Instant for both saves memory
        // when there are millions of nodes.
        statusSince = statusSince.equals(joinedAt) ? joinedAt : statusSince;
        timing = TIMINGS.intern(timing);
    }

    /** Creates the entry of a session that has had no lapse. */
    public Node(
            Session session,
            NodeDetails details,
            NodeStatus status,
            Instant statusSince,
            long epoch,
            Instant joinedAt,
            long revision,
            NodeRole role,
            LeaseTiming timing) {
        this(session, details, status, statusSince, epoch, joinedAt, revision, role, timing, null, null, null);
    }

    public NodeId id() {
        return session.node();
    }

    public boolean isLive() {
        return status.isLive();
    }

    /** Returns whether the node is unready, suspected or failed. */
    public boolean isInLapse() {
        return status != NodeStatus.ACTIVE || role.isUnready();
    }

    /**
     * Returns whether the node is a legacy client, which sends no incarnation when it registers. A legacy client does
     * not notice when the epoch changes.
     */
    public boolean isLegacy() {
        return session.incarnation().implicit();
    }

    /** Returns whether this node requests epochs, and can then observe the end of {@code other} (B4). */
    boolean canCheck(@Nullable NodeProcess other) {
        NodeProcess own = details.process();
        return role == NodeRole.JOINING && own != null && own.canCheck(other);
    }

    Node with(NodeStatus newStatus, Instant now) {
        Lapses counted = newStatus == NodeStatus.SUSPECTED ? lapsesAfterOneAt(now) : lapses;
        // A node that resumes its heartbeats has not failed after all, so its next failure needs another successor.
        Succession kept = newStatus == NodeStatus.ACTIVE && hasSuccessor() ? null : succession;
        return new Node(session, details, newStatus, now, epoch, joinedAt, revision, role, timing, counted, kept, null);
    }

    /**
     * Returns what to record when this live node is suspected or fails. A suspected node keeps its time, because a
     * restart may have renewed its lease since.
     *
     * @param lastSeen the last renewal of the lease, or null if it is unknown
     */
    Silence silence(@Nullable Instant lastSeen, boolean wasKilled) {
        Instant renewal = Objects.requireNonNullElse(lastSeen, statusSince);
        Instant latest = status == NodeStatus.ACTIVE ? renewal : Comparators.min(renewal, statusSince);
        return new Silence(silence == null ? latest : silence.lastSeen(), wasKilled);
    }

    Node with(Silence known) {
        return new Node(
                session,
                details,
                status,
                statusSince,
                epoch,
                joinedAt,
                revision,
                role,
                timing,
                lapses,
                succession,
                known);
    }

    Node with(LeaseTiming newTiming) {
        return new Node(
                session,
                details,
                status,
                statusSince,
                epoch,
                joinedAt,
                revision,
                role,
                newTiming,
                lapses,
                succession,
                silence);
    }

    /**
     * Returns whether this entry differs from {@code earlier} only in its heartbeat interval or node timeout. The
     * gateway changes those values without a request from the node, so such a change does not show that the node has
     * registered again.
     */
    public boolean differsOnlyInTiming(Node earlier) {
        return equals(earlier.with(timing).at(revision));
    }

    Node with(NodeRole newRole, Instant now) {
        Instant since = status == NodeStatus.ACTIVE && (role.isUnready() || newRole.isUnready()) ? now : statusSince;
        Lapses counted = newRole.isUnready() ? lapsesAfterOneAt(now) : lapses;
        return new Node(
                session,
                details,
                status,
                since,
                epoch,
                joinedAt,
                revision,
                newRole,
                timing,
                counted,
                succession,
                silence);
    }

    /** Counts a lapse, unless one has already begun. */
    @Nullable
    Lapses lapsesAfterOneAt(Instant now) {
        if (isInLapse()) {
            return lapses;
        }
        boolean wasStable = !now.isBefore(statusSince.plus(Lapses.MIN_STABLE_RUN));
        return lapses == null || wasStable ? Lapses.beginningAt(now) : lapses.withOneAt(now);
    }

    Node continuing(@Nullable Lapses earlier) {
        return new Node(
                session,
                details,
                status,
                statusSince,
                epoch,
                joinedAt,
                revision,
                role,
                timing,
                earlier,
                succession,
                silence);
    }

    /** Returns whether another ephemeral node or a later run has taken this node's place (H4). */
    public boolean hasSuccessor() {
        return succession == Succession.PREDECESSOR;
    }

    Node as(Succession part) {
        return new Node(
                session, details, status, statusSince, epoch, joinedAt, revision, role, timing, lapses, part, silence);
    }

    Node with(NodeDetails newDetails) {
        return new Node(
                session,
                newDetails,
                status,
                statusSince,
                epoch,
                joinedAt,
                revision,
                role,
                timing,
                lapses,
                succession,
                silence);
    }

    Node at(long newRevision) {
        return new Node(
                session,
                details,
                status,
                statusSince,
                epoch,
                joinedAt,
                newRevision,
                role,
                timing,
                lapses,
                succession,
                silence);
    }
}
