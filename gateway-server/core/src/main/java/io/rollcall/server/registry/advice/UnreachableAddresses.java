package io.rollcall.server.registry.advice;

import com.google.common.net.InetAddresses;
import io.rollcall.net.Host;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds live nodes that advertise an address at which other machines cannot reach them, although their state does not
 * show that. As with {@link DuplicateAddresses}, the gateway only warns, because it never connects to a node.
 */
public final class UnreachableAddresses {
    private final Predicate<InetAddress> isRemote;

    /** @param isRemote returns whether an address belongs to another machine than the gateway's. It may be slow */
    public UnreachableAddresses(Predicate<InetAddress> isRemote) {
        this.isRemote = isRemote;
    }

    /** Returns at most one warning about loopback addresses, and one about lost addresses. Scans all nodes. */
    public List<Issue> find(NamespaceState state) {
        return find(state, _ -> true);
    }

    /** Returns the warnings that concern the given node. Scans all nodes. */
    public List<Issue> findFor(int id, NamespaceState state) {
        return find(state, node -> node.id().value() == id);
    }

    private List<Issue> find(NamespaceState state, Predicate<Node> isSubject) {
        List<Issue> issues = new ArrayList<>();
        List<Node> onLoopback = state.liveNodes()
                .filter(isSubject)
                .filter(node -> Host.isLoopback(node.details().host()))
                .toList();
        if (!onLoopback.isEmpty() && hasRemoteNode(state)) {
            issues.add(ofLoopback(onLoopback));
        }
        // A member that loses its address becomes unready, which is an issue of its own.
        List<Node> lost = state.liveNodes()
                .filter(isSubject)
                .filter(node -> !node.role().isUnready())
                .filter(node ->
                        SupervisorStatus.reportsLostAddress(node.details().metadata()))
                .toList();
        if (!lost.isEmpty()) {
            issues.add(ofLoss(lost));
        }
        return issues;
    }

    private boolean hasRemoteNode(NamespaceState state) {
        // An address that the gateway's own machine has lost would look like that of another machine.
        return state.liveNodes()
                .filter(node ->
                        !SupervisorStatus.reportsLostAddress(node.details().metadata()))
                .map(UnreachableAddresses::location)
                .distinct()
                .filter(Host::isIpAddress)
                .map(InetAddresses::forString)
                .anyMatch(isRemote);
    }

    /**
     * Returns the host that best shows on which machine a node runs, which is the address from which it has registered.
     * A loopback source shows nothing, because it may belong to a tunnel or a proxy on the gateway's host. The result
     * is then the advertised host.
     */
    private static String location(Node node) {
        String source = node.details().sourceAddress();
        String ip = source == null ? "" : source.split("%", 2)[0];
        return !Host.isIpAddress(ip) || InetAddress.ofLiteral(ip).isLoopbackAddress()
                ? node.details().host()
                : ip;
    }

    private static Issue ofLoopback(List<Node> nodes) {
        return warning(
                "loopback_address",
                nodes,
                nodes.size() == 1
                        ? " advertises the loopback address "
                                + nodes.getFirst().details().host()
                        : " advertise loopback addresses",
                "not all nodes run on the gateway's machine, and a node that connects to a loopback address reaches only"
                        + " its own machine",
                "restart each of these nodes with an address that the other nodes can reach, for example with"
                        + " 'rollcall register --credentials DIR --address HOST:PORT'");
    }

    private static Issue ofLoss(List<Node> nodes) {
        return warning(
                "address_lost",
                nodes,
                nodes.size() == 1
                        ? " advertises the address "
                                + nodes.getFirst().details().host() + ", which its machine has lost"
                        : " advertise addresses that their machines have lost",
                "connections to a lost address fail, or reach another machine",
                "restore the address, or restart the node with the current one");
    }

    private static Issue warning(String cause, List<Node> nodes, String problem, String consequence, String remedy) {
        List<Integer> ids = nodes.stream().map(node -> node.id().value()).toList();
        Instant since = Collections.min(nodes.stream().map(Node::joinedAt).toList());
        return new Issue(
                Severity.WARNING,
                cause,
                Issue.naming(ids) + problem,
                since,
                consequence,
                remedy + Issue.listing(ids),
                "",
                ids,
                "");
    }
}
