package io.rollcall.server.registry;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;

/**
 * A node's entry in the registry.
 *
 * @param statusSince the wall-clock time at which the node entered {@code status}, became unready, or ceased to be
 *     unready. It is used for display and for the cluster's health, but never to expire a lease
 * @param epoch the bootstrap epoch in which the node last registered
 * @param joinedAt the wall-clock time at which this session began. It is used for display and to recognize repeated
 *     crashes, but never to expire a lease
 * @param revision the revision at which this entry last changed
 * @param timing the heartbeat interval and node timeout of the session. They are stored so that a gateway that takes
 *     over the namespace honors the lease that the node was promised, even if its own settings differ (T1)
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
        LeaseTiming timing) {
    private static final BoundedInterner<LeaseTiming> TIMINGS = new BoundedInterner<>(512);

    public Node {
        // Most nodes never change status, so statusSince equals joinedAt. Reusing one Instant for both saves memory
        // when there are millions of nodes.
        statusSince = statusSince.equals(joinedAt) ? joinedAt : statusSince;
        timing = TIMINGS.intern(timing);
    }

    public NodeId id() {
        return session.node();
    }

    public boolean isLive() {
        return status.isLive();
    }

    /**
     * Returns whether the node is a legacy client, which sends no incarnation when it registers. A legacy client does
     * not notice when the epoch changes.
     */
    public boolean isLegacy() {
        return session.incarnation().implicit();
    }

    Node with(NodeStatus newStatus, Instant now) {
        return new Node(session, details, newStatus, now, epoch, joinedAt, revision, role, timing);
    }

    Node with(LeaseTiming newTiming) {
        return new Node(session, details, status, statusSince, epoch, joinedAt, revision, role, newTiming);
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
        return new Node(session, details, status, since, epoch, joinedAt, revision, newRole, timing);
    }

    Node with(NodeDetails newDetails) {
        return new Node(session, newDetails, status, statusSince, epoch, joinedAt, revision, role, timing);
    }

    Node at(long newRevision) {
        return new Node(session, details, status, statusSince, epoch, joinedAt, newRevision, role, timing);
    }
}
