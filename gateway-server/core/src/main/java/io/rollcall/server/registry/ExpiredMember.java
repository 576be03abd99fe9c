package io.rollcall.server.registry;

import io.rollcall.net.HostPort;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A member whose session has ended, although nobody has stated that its server has stopped. Its lease has expired, its
 * access was revoked, or its process has exited and may have left a child behind. This is the stored form of a
 * {@link FormerMember}, which says what follows for a waiting node (B4).
 *
 * <p>The record is stored in the node's latest {@link SessionEnd}, so it remains after the node has left the node list.
 * There is at most one record per node ID, so {@code quota-node-ids} bounds their number.
 *
 * @param port the TCP port to probe
 * @param process the member's process, or null if it is unknown or has exited
 * @param exited true if the member's process has exited, was killed or has closed the member, and otherwise null
 */
public record ExpiredMember(
        Session session,
        long epoch,
        String host,
        int port,
        @Nullable NodeProcess process,
        @Nullable Boolean exited) {

    static ExpiredMember of(Node node) {
        NodeDetails details = node.details();
        return new ExpiredMember(
                node.session(), node.epoch(), details.host(), details.probePort(), details.process(), null);
    }

    ExpiredMember afterExit() {
        return new ExpiredMember(session, epoch, host, port, null, true);
    }

    /** Returns this member under another address of the same socket. */
    ExpiredMember at(String sameHost) {
        return new ExpiredMember(session, epoch, sameHost, port, process, exited);
    }

    /** Returns whether the member cannot return, so that a waiting node may probe at once. */
    public boolean hasExited() {
        return exited != null;
    }

    /**
     * Returns the expired member of the current epoch that has this node ID.
     *
     * <p>Returns empty if a new session of the same ID has taken the member's place, either by becoming a member or by
     * registering at the same address. A new session that is still joining at another address does not count, because
     * the old process may still be running. Nor does one that has yet to look up that process on its machine.
     */
    static Optional<ExpiredMember> find(NamespaceState state, NodeId id) {
        return state.endedSessions().of(id).stream()
                .findFirst()
                .map(SessionEnd::expiredMember)
                .filter(member -> member.epoch == state.bootstrap().epoch())
                .filter(member -> state.live(id).filter(member::isReplacedBy).isEmpty());
    }

    /** Like {@link #find(NamespaceState, NodeId)}, for one session. */
    static Optional<ExpiredMember> find(NamespaceState state, NodeId id, long incarnationNumber) {
        return find(state, id).filter(member -> member.session.incarnation().matches(incarnationNumber));
    }

    /** Returns the expired members of the current epoch, ordered by node ID. */
    static List<ExpiredMember> allIn(NamespaceState state) {
        return state.endedSessions().byNode().keySet().stream()
                .flatMap(id -> find(state, id).stream())
                .sorted(Comparator.comparingInt(member -> member.session.node().value()))
                .toList();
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
        return node.role().isMember() || (node.details().probeAddress().equals(address()) && !node.canCheck(process));
    }

    public String address() {
        return HostPort.text(host, port);
    }
}
