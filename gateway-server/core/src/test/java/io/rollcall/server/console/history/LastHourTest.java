package io.rollcall.server.console.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.adminui.NamespaceHistory;
import io.rollcall.adminui.Samples;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.leader.LeaderRegister;
import io.rollcall.server.namespace.Incarnation;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import io.rollcall.server.registry.Change.LeaderChanged;
import io.rollcall.server.registry.DecidedNamespace;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastHourTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final Instant START = Instant.parse("2026-11-01T12:00:00Z");

    private final TestClock clock = new TestClock(START);
    private final LastHour hour = new LastHour(1 << 20, clock);

    @Test
    void samples_countHeartbeatsOfTheInterval_andNodesByState() {
        DecidedNamespace nodes = new DecidedNamespace();
        nodes.register(1, 11);
        nodes.register(2, 22);
        nodes.register(3, 33);
        hour.begin(ALPHA, nodes.state(), List.of());
        nodes.history().clear();
        hour.sample(namespace -> 30, namespace -> 4_200, () -> 1_800);
        nodes.suspect(2);
        nodes.expire(3);
        hour.committed(ALPHA, nodes.state(), entries(nodes));
        hour.sample(namespace -> 52, namespace -> 9_100, () -> -1);

        NamespaceHistory alpha = hour.of(ALPHA).orElseThrow();
        assertThat(alpha.heartbeats()).isEqualTo(Samples.of(30, 22));
        assertThat(alpha.silenceMillis()).isEqualTo(Samples.of(4_200, 9_100));
        assertThat(alpha.sampledAt()).isEqualTo(START);
        assertThat(alpha.active()).isEqualTo(Samples.of(3, 1));
        assertThat(alpha.suspected()).isEqualTo(Samples.of(0, 1));
        assertThat(alpha.failed()).isEqualTo(Samples.of(0, 1));
        assertThat(hour.ofGateway().handlingMicros()).isEqualTo(Samples.of(1_800, -1));
    }

    /** Planted bug: a node that was forgotten after it had failed left twice. */
    @Test
    void joinsAndLeaves_areCounted_aRestartOfANodeInBoth() {
        DecidedNamespace nodes = new DecidedNamespace();
        nodes.register(1, 11);
        nodes.register(2, 22);
        hour.begin(ALPHA, nodes.state(), List.of());
        nodes.history().clear();

        nodes.register(3, 33);
        nodes.register(2, 23); // another session
        nodes.suspect(1);
        nodes.recover(1);
        nodes.expire(3);
        hour.committed(ALPHA, nodes.state(), entries(nodes));
        hour.sample(namespace -> 0, namespace -> 0, () -> 0);
        nodes.forget(3);
        hour.committed(ALPHA, nodes.state(), entries(nodes));
        hour.sample(namespace -> 0, namespace -> 0, () -> 0);

        assertThat(hour.of(ALPHA).orElseThrow().joined()).isEqualTo(Samples.of(2, 0));
        assertThat(hour.of(ALPHA).orElseThrow().left()).isEqualTo(Samples.of(2, 0));
    }

    /** Returns what changed since the last call. */
    private static List<LogEntry> entries(DecidedNamespace nodes) {
        List<LogEntry> entries =
                nodes.history().stream().map(change -> new LogEntry(change, 1)).toList();
        nodes.history().clear();
        return entries;
    }

    @Test
    void onlyTheLastHour_isKept() {
        hour.begin(ALPHA, led(0, 0, START), List.of());
        for (int i = 1; i <= 400; i++) {
            int total = i * i;
            moveTo(START.plus(LastHour.INTERVAL.multipliedBy(i)));
            hour.sample(namespace -> total, namespace -> 0, () -> 1);
        }
        Samples heartbeats = hour.of(ALPHA).orElseThrow().heartbeats();
        assertThat(heartbeats.size()).isEqualTo(360);
        assertThat(heartbeats.get(0)).isEqualTo(41 * 41 - 40 * 40);
        assertThat(heartbeats.last()).isEqualTo(400 * 400 - 399 * 399);
    }

    @Test
    void eachLeader_isKept_andTheTimesWithoutOne() {
        hour.begin(ALPHA, led(0, 0, START), List.of());
        change(3, 7, 60);
        change(3, 7, 70); // only the conflict changed
        change(0, 7, 120);
        change(4, 8, 130);
        assertThat(leaders()).containsExactly("0 none@0", "60 3@7", "120 none@7", "130 4@8");

        // The first two ended more than an hour ago; the third was still there then.
        moveTo(START.plusSeconds(3_725));
        hour.sample(namespace -> 0, namespace -> 0, () -> 0);
        assertThat(leaders()).containsExactly("120 none@7", "130 4@8");
    }

    /** A restart loses the samples, but the registry's history still has the leaders. */
    @Test
    void leadersOutliveARestart() {
        hour.begin(
                ALPHA,
                led(5, 9, START.minusSeconds(20)),
                List.of(entry(3, 7, -900), entry(0, 7, -30), entry(5, 9, -20)));
        assertThat(leaders()).containsExactly("-900 3@7", "-30 none@7", "-20 5@9");
        assertThat(hour.of(ALPHA).orElseThrow().heartbeats().size()).isZero();
    }

    /** A namespace whose leaders change all the time, or a clock that is set back, breaks nothing. */
    @Test
    void leadersAreBounded_andInOrder() {
        hour.begin(ALPHA, led(0, 0, START), List.of());
        for (int i = 1; i <= 1_000; i++) {
            change(i, i, i % 2 == 0 ? i : -i);
        }
        List<NamespaceHistory.LeaderSpan> spans = hour.of(ALPHA).orElseThrow().leaders();
        assertThat(spans).hasSize(LeaderSpans.MOST).isSortedAccordingTo((a, b) -> a.since()
                .compareTo(b.since()));
        assertThat(spans.get(spans.size() - 1).term()).isEqualTo(1_000);
    }

    @Test
    void theMemoryIsBounded_andWhoIsLeftOutIsCounted() {
        LastHour small = new LastHour(NamespaceHour.BYTES, clock);
        small.begin(ALPHA, led(0, 0, START), List.of());
        small.begin(BETA, led(0, 0, START), List.of());
        small.sample(namespace -> 1, namespace -> 0, () -> 0);
        assertThat(small.of(ALPHA)).isPresent();
        assertThat(small.of(BETA)).isEmpty();
        assertThat(small.ofGateway().leftOut()).isOne();
        assertThat(small.ofGateway().bytes()).isEqualTo(small.ofGateway().mostBytes());

        small.end(ALPHA);
        small.end(BETA);
        small.begin(BETA, led(0, 0, START), List.of());
        assertThat(small.of(BETA)).isPresent();
        assertThat(small.ofGateway().leftOut()).isZero();
    }

    private void change(int node, long term, long second) {
        LogEntry entry = entry(node, term, second);
        hour.committed(ALPHA, led(node, term, START.plusSeconds(second)), List.of(entry));
    }

    private static LogEntry entry(int node, long term, long second) {
        return new LogEntry(new LeaderChanged(1, register(node, term, START.plusSeconds(second))), 1);
    }

    private static NamespaceState led(int node, long term, Instant since) {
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
