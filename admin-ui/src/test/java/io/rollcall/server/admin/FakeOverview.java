package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleBackend.NamespaceDetail;
import io.rollcall.server.admin.ConsoleBackend.NamespaceSummary;
import io.rollcall.server.admin.ConsoleBackend.NodeView;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.admin.view.Samples;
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

/**
 * A fake {@link OverviewBackend} that generates one hour of history for the nodes of a {@link FakeBackend}. In that
 * history, each node sends a heartbeat about every five seconds.
 */
public final class FakeOverview implements OverviewBackend {
    private static final int SAMPLES = 360;

    private final FakeBackend backend;
    private final Map<String, List<LeaderSpan>> leaders = new ConcurrentHashMap<>();
    /** Fixed, so that two renderings of a page show the same charts. */
    private final Instant historyEnd = Instant.now();

    volatile Duration certificateExpiresIn = Duration.ofDays(61);
    /** The number of samples to return. Lower it to simulate a gateway that started less than an hour ago. */
    public volatile int samples = SAMPLES;

    FakeOverview(FakeBackend backend) {
        this.backend = backend;
    }

    /**
     * Sets the namespace's leader history. Each entry is a leader's node ID and its term, such as {@code 3@7}. Node ID
     * 0 means that there was no leader. The entries are spread evenly over the last hour, oldest first.
     */
    public void setLeaderHistory(String namespace, String... nodesAtTerms) {
        Instant start = Instant.now().minus(Duration.ofMinutes(59));
        leaders.put(
                namespace,
                IntStream.range(0, nodesAtTerms.length)
                        .mapToObj(i -> {
                            List<String> parts = Arrays.asList(nodesAtTerms[i].split("@"));
                            int node = Integer.parseInt(parts.get(0));
                            return new LeaderSpan(
                                    start.plus(Duration.ofMinutes(59L * i / nodesAtTerms.length)),
                                    node == 0 ? OptionalInt.empty() : OptionalInt.of(node),
                                    Long.parseLong(parts.get(1)));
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
        List<LeaderSpan> currentLeader = summary.leader()
                .map(leader -> new LeaderSpan(leader.since(), OptionalInt.of(leader.nodeId()), summary.term()))
                .map(List::of)
                .orElse(List.of());
        return new NamespaceHistory(
                historyEnd,
                leaders.getOrDefault(summary.name(), currentLeader),
                samples(i -> summary.active() * (190 + i * 7 % 13 + i * 5 % 17) / 100),
                samples(i -> summary.active() == 0 ? -1 : 4_100 + i * 37 % 80 * 10 + (i > 200 && i < 214 ? 7_500 : 0)),
                samples(i -> summary.active()),
                samples(i -> summary.suspected()),
                samples(i -> summary.failed()),
                samples(i -> i == 214 ? 2 : i % 120 == 5 ? 1 : 0),
                samples(i -> i == 210 ? 3 : 0));
    }

    /**
     * Generates the most recent {@link #samples} values of a one-hour time series. {@code value} computes each value
     * from its index in the full series.
     */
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
    public Instant certificateExpiry() {
        return Instant.now().plus(certificateExpiresIn);
    }
}
