package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The action that the periodic lease check (the sweep) has chosen for one session.
 *
 * @param lastSeen the wall-clock time at which the lease was last renewed, or null if the caller has not looked it up
 */
public record LeaseVerdict(
        Session session, Kind kind, @Nullable Instant lastSeen) {
    public LeaseVerdict(Session session, Kind kind) {
        this(session, kind, null);
    }

    public enum Kind {
        /** The node has missed heartbeats and becomes suspected. */
        SUSPECT,
        /** A suspected node has sent a heartbeat and becomes active again. */
        RECOVER,
        /**
         * The node sent no heartbeat within the node timeout, so it is marked as failed. While the expiry is being
         * committed, the lease cannot be renewed.
         */
        EXPIRE,
        /** A failed node is removed from the node list, because the retention period for failed nodes has passed. */
        FORGET
    }

    /** Returns whether the node still has the session and the status for which this verdict was chosen. */
    boolean appliesTo(Node node) {
        return node.session().equals(session)
                && switch (kind) {
                    case SUSPECT -> node.status() == NodeStatus.ACTIVE;
                    case RECOVER -> node.status() == NodeStatus.SUSPECTED;
                    case EXPIRE -> node.isLive();
                    case FORGET -> !node.isLive();
                };
    }
}
