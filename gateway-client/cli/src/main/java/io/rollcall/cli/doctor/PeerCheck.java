package io.rollcall.cli.doctor;

import io.rollcall.cli.doctor.Diagnostics.Finding;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Checks whether this machine reaches the other nodes of the namespace, by opening TCP connections and sending nothing.
 * An unreachable node is only a warning, because an operator's machine may have no route to the nodes, and a node may
 * use UDP.
 */
final class PeerCheck {
    static final int MAX_PEERS = 32;

    private static final String STEP = "peers";
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    private final Function<HostPort, Optional<String>> connector;
    private final Duration timeout;
    private final Random random;

    PeerCheck() {
        this(PeerCheck::connect, Duration.ofSeconds(10), new Random());
    }

    /**
     * Creates a check.
     *
     * @param connector tries to connect to an address, and returns the reason for a failure, or empty on success
     * @param timeout the time limit for the whole check. A limit per connection would not be enough, because a DNS
     *     lookup has no timeout and can return many addresses.
     */
    PeerCheck(Function<HostPort, Optional<String>> connector, Duration timeout, Random random) {
        this.connector = connector;
        this.timeout = timeout;
        this.random = random;
    }

    /**
     * Returns a warning for each checked node that is unreachable, followed by a summary.
     *
     * @param isOneMachine whether all nodes run on this machine. If not, a connection to a loopback address proves
     *     nothing, because it may reach another program.
     */
    List<Finding> run(List<Node> nodes, OptionalInt self, boolean isOneMachine) {
        List<Node> peers = nodes.stream()
                .filter(node -> !self.equals(OptionalInt.of(node.id())))
                .toList();
        if (peers.isEmpty()) {
            return List.of(Finding.ok(STEP, "no other node is listed"));
        }
        List<CompletableFuture<Optional<Finding>>> checks = select(peers).stream()
                .map(peer ->
                        findFault(peer, nodes, isOneMachine).thenApply(fault -> fault.map(it -> describe(peer, it))))
                .toList();
        List<Finding> findings = new ArrayList<>();
        checks.forEach(check -> check.join().ifPresent(findings::add));
        String summary = "reached " + (checks.size() - findings.size()) + " of " + checks.size()
                + (checks.size() == 1 ? " node" : " nodes") + " over TCP"
                + (peers.size() > checks.size()
                        ? ", and did not check " + (peers.size() - checks.size()) + " more"
                        : "");
        String advice = "; each node must listen at an address of its own, to which the other nodes have a route;"
                + " check for NAT, Docker networks and firewalls";
        findings.add(findings.isEmpty() ? Finding.ok(STEP, summary) : Finding.warning(STEP, summary + advice));
        return List.copyOf(findings);
    }

    /**
     * Chooses the nodes to check, at most {@link #MAX_PEERS}. Unready nodes are chosen first. The others are chosen at
     * random, so that repeated runs eventually check every node of a large cluster.
     */
    private List<Node> select(List<Node> peers) {
        List<Node> shuffled = new ArrayList<>(peers);
        Collections.shuffle(shuffled, random);
        return shuffled.stream()
                .sorted(Comparator.comparing(node -> !node.unready()))
                .limit(MAX_PEERS)
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
    }

    private CompletableFuture<Optional<String>> findFault(Node peer, List<Node> nodes, boolean isOneMachine) {
        if (!isOneMachine && Host.isLoopback(peer.host())) {
            return CompletableFuture.completedFuture(
                    Optional.of("a loopback address works only if all nodes run on one machine"));
        }
        // If two nodes advertise the same address, report that instead of connecting. A successful connection would
        // prove nothing, because it might have reached the wrong node.
        Optional<String> shared = nodes.stream()
                .filter(other -> other.id() != peer.id() && other.status() == NodeStatus.ACTIVE)
                .filter(other -> other.port() == peer.port() && other.host().equalsIgnoreCase(peer.host()))
                .findFirst()
                .map(other -> "node " + other.id() + " advertises the same address");
        if (shared.isPresent()) {
            return CompletableFuture.completedFuture(shared);
        }
        return CompletableFuture.supplyAsync(() -> connector.apply(probeAddress(peer)), Thread::startVirtualThread)
                .completeOnTimeout(Optional.of("the check timed out"), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static HostPort probeAddress(Node peer) {
        OptionalInt declared = HostPort.parsePort(peer.metadata().getOrDefault("port.probe", ""));
        return new HostPort(peer.host(), declared.orElse(peer.port()));
    }

    private static Finding describe(Node peer, String fault) {
        return Finding.warning(
                STEP,
                "cannot reach node " + peer.id() + " at " + probeAddress(peer) + ": " + fault
                        + (peer.joining() ? "; the node is still joining, and may not be listening yet" : ""));
    }

    private static Optional<String> connect(HostPort peer) {
        InetAddress[] addresses;
        try {
            addresses = InetAddress.getAllByName(peer.host());
        } catch (UnknownHostException _) {
            return Optional.of("the host cannot be resolved");
        }
        String fault = "";
        for (InetAddress address : addresses) {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(new InetSocketAddress(address, peer.port()), CONNECT_TIMEOUT_MILLIS);
                return Optional.empty();
            } catch (IOException e) {
                fault = String.valueOf(e.getMessage());
            }
        }
        return Optional.of(fault);
    }
}
