package io.rollcall.adminui;

import io.rollcall.adminui.ConsoleBackend.NamespaceDetail;
import io.rollcall.adminui.ConsoleBackend.NamespaceSummary;
import io.rollcall.adminui.ConsoleBackend.NodeView;
import io.rollcall.adminui.NamespaceHistory.LeaderSpan;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** An hour in which every node of a {@link FakeBackend} sent a heartbeat every five seconds, more or less. */
public final class FakeOverview implements OverviewBackend {
    private static final int SAMPLES = 360;

    private final FakeBackend backend;
    private final Map<String, List<LeaderSpan>> leaders = new ConcurrentHashMap<>();
    volatile Duration certificateLeft = Duration.ofDays(61);
    /** Fewer: the gateway started later. */
    public volatile int samples = SAMPLES;

    FakeOverview(FakeBackend backend) {
        this.backend = backend;
    }

    /** Leaders one after the other, each as {@code node@term}, the oldest first; 0: none. They share the last hour. */
    public void led(String namespace, String... nodesAtTerms) {
        Instant start = Instant.now().minus(Duration.ofMinutes(59));
        leaders.put(
                namespace,
                IntStream.range(0, nodesAtTerms.length)
                        .mapToObj(i -> {
                            List<String> said = Arrays.asList(nodesAtTerms[i].split("@"));
                            int node = Integer.parseInt(said.get(0));
                            return new LeaderSpan(
                                    start.plus(Duration.ofMinutes(59L * i / nodesAtTerms.length)),
                                    node == 0 ? OptionalInt.empty() : OptionalInt.of(node),
                                    Long.parseLong(said.get(1)));
                        })
                        .toList());
    }

    @Override
    public Optional<NodeCells> cells(String namespace, int nodesPerCell) {
        return backend.namespace(namespace).map(NamespaceDetail::nodes).map(nodes -> {
            NodeCells.Builder cells = new NodeCells.Builder(nodesPerCell, nodes.size());
            for (NodeView node : nodes) {
                cells.add(node.id(), node.state(), node.leader());
            }
            return cells.build();
        });
    }

    @Override
    public Optional<NamespaceHistory> history(String namespace) {
        return backend.namespace(namespace).map(NamespaceDetail::summary).map(this::history);
    }

    private NamespaceHistory history(NamespaceSummary summary) {
        List<LeaderSpan> sole = summary.leader()
                .map(leader -> new LeaderSpan(leader.since(), OptionalInt.of(leader.nodeId()), summary.term()))
                .map(List::of)
                .orElse(List.of());
        return new NamespaceHistory(
                Instant.now(),
                leaders.getOrDefault(summary.name(), sole),
                samples(i -> summary.active() * (190 + i * 7 % 13 + i * 5 % 17) / 100),
                samples(i -> summary.active() == 0 ? -1 : 4_100 + i * 37 % 80 * 10 + (i > 200 && i < 214 ? 7_500 : 0)),
                samples(i -> summary.active()),
                samples(i -> summary.suspected()),
                samples(i -> summary.failed()),
                samples(i -> i == 214 ? 2 : i % 120 == 5 ? 1 : 0),
                samples(i -> i == 210 ? 3 : 0));
    }

    /** The newest ones of an hour. */
    private Samples samples(IntUnaryOperator value) {
        return Samples.of(IntStream.range(SAMPLES - samples, SAMPLES).map(value).toArray());
    }

    @Override
    public GatewayHistory gatewayHistory() {
        return new GatewayHistory(
                Duration.ofSeconds(10),
                samples(i -> i % 50 == 7 ? -1 : 1_700 + i * 37 % 400),
                20 * 1_024L * backend.namespaces().size(),
                64 << 20,
                0);
    }

    @Override
    public Instant certificateEnd() {
        return Instant.now().plus(certificateLeft);
    }
}
