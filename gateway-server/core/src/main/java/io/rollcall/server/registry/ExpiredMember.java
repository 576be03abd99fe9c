package io.rollcall.server.registry;

import io.rollcall.net.HostPort;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.util.Optional;

/**
 * A member whose lease has expired, or whose access was revoked. Its process may still be running without the gateway.
 * Before a waiting node may start a new cluster, it must therefore probe the member by trying to open a TCP connection
 * to its address (B4).
 *
 * <p>The record is stored in the node's latest {@link SessionEnd}, so it remains after the node has left the node list.
 * There is at most one record per node ID, so {@code quota-node-ids} bounds their number.
 *
 * @param port the TCP port to probe
 */
public record ExpiredMember(Session session, long epoch, String host, int port) {

    static ExpiredMember of(Node node) {
        NodeDetails details = node.details();
        return new ExpiredMember(node.session(), node.epoch(), details.host(), details.probePort());
    }

    /**
     * Returns the expired member of the current epoch that has this node ID.
     *
     * <p>Returns empty if a new session of the same ID has taken the member's place, either by becoming a member or by
     * registering at the same address. A new session that is still joining at another address does not count, because
     * the old process may still be running.
     */
    static Optional<ExpiredMember> find(NamespaceState state, NodeId id) {
        return state.endedSessions().of(id).stream()
                .findFirst()
                .map(SessionEnd::expiredMember)
                .filter(member -> member.epoch == state.bootstrap().epoch())
                .filter(member -> state.live(id).filter(member::isReplacedBy).isEmpty());
    }

    /**
     * Returns the session and the address of the node that was elected leader in the current term. That node may still
     * lead its cluster after its lease has expired, so clients need the address to probe whether it has stopped.
     * Despite the result's type, the node's lease need not have expired.
     */
    public static Optional<ExpiredMember> ofElected(NamespaceState state) {
        return Optional.ofNullable(state.leader().elected())
                .flatMap(id -> state.live(id).map(ExpiredMember::of).or(() -> find(state, id)));
    }

    private boolean isReplacedBy(Node node) {
        return node.role().isMember() || node.details().probeAddress().equals(address());
    }

    public String address() {
        return HostPort.text(host, port);
    }
}
