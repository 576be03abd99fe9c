package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Ownership;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one namespace that this gateway owns. Thread-safe.
 *
 * @param byNode the lease of each node in the node list, including failed nodes
 * @param promotedAt the monotonic time at which this gateway became the owner
 * @param disconnected includes the leases that are {@linkplain Lease#isDisconnected disconnected}. Each sweep removes
 *     the others. This set and the next one spare a registration the scan of all nodes
 * @param absent the suspected and failed nodes that have no successor
 */
record NamespaceLeases(
        Map<NodeId, Lease> byNode, Ownership ownership, long promotedAt, Set<Lease> disconnected, Set<NodeId> absent) {

    /**
     * Returns the lease of the given session, even if the lease is expiring or has ended, or null if the session is
     * unknown.
     */
    @Nullable
    Lease find(NodeId node, long incarnationNumber) {
        Lease lease = byNode.get(node);
        return lease != null && lease.session().incarnation().matches(incarnationNumber) ? lease : null;
    }
}
