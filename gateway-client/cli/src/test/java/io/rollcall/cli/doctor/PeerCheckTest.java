package io.rollcall.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.doctor.Diagnostics.Finding;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerCheckTest {
    @Test
    void eachUnreachablePeer_isAWarning_andNothingIsSent() throws IOException {
        try (ServerSocket own = listen();
                ServerSocket peer = listen()) {
            List<Node> nodes = List.of(
                    node(0, own.getLocalPort(), "ready", ""),
                    node(1, peer.getLocalPort(), "ready", "invalid"),
                    node(2, 2, "ready", Integer.toString(peer.getLocalPort())),
                    node(3, 1, "joining", ""),
                    node(4, own.getLocalPort(), "ready", ""),
                    node(5, peer.getLocalPort(), "suspected", ""));

            assertThat(new PeerCheck().run(nodes, OptionalInt.of(0), true))
                    .allMatch(finding -> finding.isOk() && finding.isWarning())
                    .map(Finding::message)
                    .satisfiesExactly(
                            it -> assertThat(it).contains("cannot reach node 3 at 127.0.0.1:1: ", "still joining"),
                            it -> assertThat(it).contains("node 4 at", "node 0 advertises the same address"),
                            it -> assertThat(it).contains("node 5 at", "node 1 advertises the same address"),
                            it -> assertThat(it).startsWith("reached 2 of 5 nodes over TCP; "));
            try (Socket accepted = peer.accept()) {
                assertThat(accepted.getInputStream().readAllBytes()).isEmpty();
            }
        }
    }

    @Test
    void aLoopbackAddress_countsAsReached_onlyIfAllNodesRunOnThisMachine() {
        PeerCheck check = new PeerCheck(_ -> Optional.empty(), Duration.ofMinutes(1), new Random(1));
        List<Node> nodes = List.of(node(1, 5000, "ready", ""));

        assertThat(check.run(nodes, OptionalInt.empty(), true)).noneMatch(Finding::isWarning);
        assertThat(check.run(nodes, OptionalInt.empty(), false).getFirst().message())
                .startsWith("cannot reach node 1 at 127.0.0.1:5000: a loopback address");
    }

    @Test
    void aLargeCluster_isSampled_withItsUnreadyNodes() {
        List<Node> nodes = IntStream.rangeClosed(1, 1_000)
                .mapToObj(id -> node(id, id, id > 997 ? "unready" : "ready", ""))
                .toList();
        List<Integer> ports = new CopyOnWriteArrayList<>();
        PeerCheck check = new PeerCheck(
                address -> {
                    ports.add(address.port());
                    return Optional.empty();
                },
                Duration.ofMinutes(1),
                new Random(1));

        assertThat(check.run(nodes, OptionalInt.empty(), true))
                .containsExactly(Finding.ok("peers", "reached 32 of 32 nodes over TCP, and did not check 968 more"));
        assertThat(ports).hasSize(32).contains(998, 999, 1_000);
    }

    @Test
    void aLookupThatHangs_timesOut() {
        CompletableFuture<Optional<String>> lookup = new CompletableFuture<>();
        List<Finding> findings = new PeerCheck(_ -> lookup.join(), Duration.ofMillis(1), new Random(1))
                .run(List.of(node(1, 1, "ready", "")), OptionalInt.empty(), true);
        lookup.complete(Optional.empty());

        assertThat(findings.getFirst().message()).isEqualTo("cannot reach node 1 at 127.0.0.1:1: the check timed out");
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    }

    private static Node node(int id, int port, String state, String probePort) {
        return new Node(
                id,
                "127.0.0.1",
                port,
                List.of(),
                Map.of("port.probe", probePort),
                state.equals("suspected") ? NodeStatus.SUSPECTED : NodeStatus.ACTIVE,
                Instant.EPOCH,
                Instant.EPOCH,
                id,
                1,
                1,
                state.equals("joining"),
                state.equals("unready"),
                true,
                Optional.empty(),
                Optional.empty());
    }
}
