package io.rollcall.server.admin.view;

import io.rollcall.server.access.auth.ConnectionInfo;
import io.rollcall.server.base.identity.Incarnation;
import java.time.Duration;
import java.util.List;

/**
 * The current details of a node.
 *
 * @param connections the node's open connections, oldest first
 */
public record NodeReport(
        NodeView node,
        long namespaceRevision,

        Duration heartbeatInterval,
        Duration nodeTimeout,
        List<ConnectionInfo> connections) {
    public NodeReport {
        connections = List.copyOf(connections);
    }

    /** Returns the unsigned number that identifies the node's current session, or 0 if the client sends none. */
    public long incarnation() {
        Incarnation incarnation = node.entry().session().incarnation();
        return incarnation.implicit() ? 0 : incarnation.number();
    }

    /** Formats the incarnation as an unsigned decimal number, as the client libraries do. */
    public String incarnationText() {
        return Long.toUnsignedString(incarnation());
    }
}
