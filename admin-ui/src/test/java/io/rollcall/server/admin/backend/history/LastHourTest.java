package io.rollcall.server.admin.backend.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Change.LeaderChanged;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RemoveStoppedNode;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastHourTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final Instant START = Instant.parse("2026-11-01T12:00:00Z");

    private final TestClock clock = new TestClock(START);
    private final LastHour hour = new LastHour(clock);

    @Test
    void samples_recordTheirTime_andTheLatency() {
        hour.begin(ALPHA, stateWithLeader(0, 0, START), List.of());

        hour.sample(() -> 1_800);
        hour.sample(() -> -1);

        NamespaceHistory alpha = hour.of(ALPHA).orElseThrow();
        assertThat(alpha.sampledAt()).isEqualTo(START);
        assertThat(hour.ofGateway().latencyMicros()).isEqualTo(Samples.of(1_800, -1));
    }

    /**
     * A node's failure counts as one departure. Removing the failed node later must not count as a second departure.
     */
    @Test
    void joinsAndLeaves_areCounted_andANodeRestartCountsAsBoth() {
        SynchronousNamespace nodes = new SynchronousNamespace();
        nodes.register(1, 11);
        nodes.register(2, 22);
        hour.begin(ALPHA, nodes.state(), List.of());
        nodes.history().clear();

        nodes.register(3, 33);
        nodes.register(2, 23); // a new session of the same node
        nodes.suspect(1);
        nodes.recover(1);
        nodes.expire(3);
        hour.committed(ALPHA, nodes.state(), entries(nodes));
        hour.sample(() -> 0);
        nodes.forget(3);
        nodes.decide(new RemoveStoppedNode(NodeId.of(3)));
        hour.committed(ALPHA, nodes.state(), entries(nodes));
        hour.sample(() -> 0);

        assertThat(hour.of(ALPHA).orElseThrow().joined()).isEqualTo(Samples.of(2, 0));
        assertThat(hour.of(ALPHA).orElseThrow().left()).isEqualTo(Samples.of(2, 0));
        assertThat(hour.of(ALPHA).orElseThrow().counts().ready()).isEqualTo(Samples.of(2, 2));
        assertThat(hour.of(ALPHA).orElseThrow().counts().failed()).isEqualTo(Samples.of(1, 0));
    }

    /** Returns the namespace's changes since the previous call to this method. */
    private static List<LogEntry> entries(SynchronousNamespace nodes) {
        List<LogEntry> entries =
                nodes.history().stream().map(change -> new LogEntry(change, 1)).toList();
        nodes.history().clear();
        return entries;
    }

    @Test
    void onlyTheLastHour_isKept() {
        hour.begin(ALPHA, stateWithLeader(0, 0, START), List.of());
        for (int i = 1; i <= 400; i++) {
            int total = i * i;
            moveTo(START.plus(LastHour.INTERVAL.multipliedBy(i)));
            hour.sample(() -> total);
        }
        assertThat(hour.of(ALPHA).orElseThrow().joined().size()).isEqualTo(360);
        Samples latency = hour.ofGateway().latencyMicros();
        assertThat(latency.size()).isEqualTo(360);
        assertThat(latency.get(0)).isEqualTo(41 * 41);
        assertThat(latency.last()).isEqualTo(400 * 400);
    }

    @Test
    void leadersAndLeaderlessPeriods_areRecorded() {
        hour.begin(ALPHA, stateWithLeader(0, 0, START), List.of());
        change(3, 7, 60);
        change(3, 7, 70); // same leader and term, so no new leadership period starts
        change(0, 7, 120);
        change(4, 8, 130);
        assertThat(leaders()).containsExactly("0 none@0", "60 3@7", "120 none@7", "130 4@8");

        // Advance the clock until the first two leadership periods are more than an hour in the past, so they are
        // dropped. The third period ended less than an hour ago and is kept.
        moveTo(START.plusSeconds(3_725));
        hour.sample(() -> 0);
        assertThat(leaders()).containsExactly("120 none@7", "130 4@8");
    }

    /**
     * Verifies that the leader history is rebuilt from the registry's retained changes after a restart. Sampled
     * metrics, such as the number of joins, are lost.
     */
    @Test
    void leaders_surviveARestart() {
        hour.begin(
                ALPHA,
                stateWithLeader(5, 9, START.minusSeconds(20)),
                List.of(entry(3, 7, -900), entry(0, 7, -30), entry(5, 9, -20)));
        assertThat(leaders()).containsExactly("-900 3@7", "-30 none@7", "-20 5@9");
        assertThat(hour.of(ALPHA).orElseThrow().joined().size()).isZero();
    }

    /**
     * Verifies that the list of leadership periods stays bounded and sorted when the leader changes constantly and the
     * wall clock jumps backward.
     */
    @Test
    void leadersAreBounded_andInOrder() {
        hour.begin(ALPHA, stateWithLeader(0, 0, START), List.of());
        for (int i = 1; i <= 1_000; i++) {
            change(i, i, i % 2 == 0 ? i : -i);
        }
        List<NamespaceHistory.LeaderSpan> spans = hour.of(ALPHA).orElseThrow().leaders();
        assertThat(spans)
                .hasSize(LeaderSpans.MAX_SPANS)
                .isSortedAccordingTo((a, b) -> a.since().compareTo(b.since()));
        assertThat(spans.getLast().term()).isEqualTo(1_000);
    }

    @Test
    void memoryIsBounded_andExcludedNamespacesAreCounted() {
        LastHour full = new LastHour(clock);
        long capacity = (64 << 20) / NamespaceHour.BYTES;
        for (int i = 1; i < capacity; i++) {
            full.begin(new NamespaceName("other-" + i), stateWithLeader(0, 0, START), List.of());
        }
        full.begin(ALPHA, stateWithLeader(0, 0, START), List.of());
        full.begin(BETA, stateWithLeader(0, 0, START), List.of());
        full.sample(() -> 0);
        assertThat(full.of(ALPHA)).isPresent();
        assertThat(full.of(BETA)).isEmpty();
        assertThat(full.ofGateway().excludedNamespaces()).isOne();
        assertThat(full.ofGateway().bytes()).isEqualTo(capacity * NamespaceHour.BYTES);

        full.end(ALPHA);
        full.end(BETA);
        full.begin(BETA, stateWithLeader(0, 0, START), List.of());
        assertThat(full.of(BETA)).isPresent();
        assertThat(full.ofGateway().excludedNamespaces()).isZero();
    }

    private void change(int node, long term, long second) {
        LogEntry entry = entry(node, term, second);
        hour.committed(ALPHA, stateWithLeader(node, term, START.plusSeconds(second)), List.of(entry));
    }

    private static LogEntry entry(int node, long term, long second) {
        return new LogEntry(new LeaderChanged(1, register(node, term, START.plusSeconds(second))), 1);
    }

    private static NamespaceState stateWithLeader(int node, long term, Instant since) {
        return new LeaderChanged(1, register(node, term, since)).applyTo(NamespaceState.empty(START));
    }

    private static LeaderRegister register(int node, long term, Instant since) {
        Session leader = node == 0 ? null : new Session(NodeId.of(node), new Incarnation(1, false));
        return new LeaderRegister(term, null, leader, since, null);
    }

    private List<String> leaders() {
        return hour.of(ALPHA).orElseThrow().leaders().stream()
                .map(span -> Duration.between(START, span.since()).toSeconds() + " "
                        + (span.node().isPresent() ? span.node().getAsInt() : "none") + "@" + span.term())
                .toList();
    }

    private void moveTo(Instant time) {
        clock.advance(Duration.between(clock.instant(), time));
    }
}
