package io.rollcall.server.registry;

import io.rollcall.net.HostPort;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.util.Optional;

/**
 * A member whose lease has expired, or that was revoked. It may only have lost the gateway, so its epoch must not end
 * before a waiting node has probed its address (B4).
 *
 * <p>The record is part of the node's latest {@link SessionEnd}. It therefore outlasts {@code failed-retention}, and
 * {@code quota-node-ids} bounds the number of records without any being dropped.
 *
 * @param port the TCP port to probe
 */
public record ExpiredMember(Session session, long epoch, String host, int port) {

    static ExpiredMember of(Node node) {
        NodeDetails details = node.details();
        return new ExpiredMember(node.session(), node.epoch(), details.host(), details.probePort());
    }

    /**
     * Returns the node's expired member of the current epoch, unless the node's live session has replaced that member.
     * A session that only waits at another address has not, because the old process may still be running.
     */
    static Optional<ExpiredMember> find(NamespaceState state, NodeId id) {
        return state.endedSessions().of(id).stream()
                .findFirst()
                .map(SessionEnd::expiredMember)
                .filter(member -> member.epoch == state.bootstrap().epoch())
                .filter(member -> state.live(id).filter(member::isReplacedBy).isEmpty());
    }

    /** Returns the record of the current term's winner, or the record that it would leave if it expired now. */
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
