package io.rollcall.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.DecidedNamespace;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Tenure;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeartbeatRecorderTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeId NODE_1 = NodeId.of(1);
    private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

    private final TestClock clock = new TestClock(NOON);
    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final DecidedNamespace alpha = new DecidedNamespace();
    private final HeartbeatRecorder recorder = new HeartbeatRecorder(
            leases,
            (namespace, node) -> alpha.state().node(node).map(Node::session).orElse(null),
            ticker,
            clock);

    @BeforeEach
    void oneNode() {
        alpha.register(1, 11);
        leases.decides(ALPHA, alpha.state(), Tenure.FOREVER);
    }

    @Test
    void heartbeats_areRecordedFromTheFirstLookOn_eachOnce() {
        pass(Duration.ofSeconds(5));
        beat();
        pass(Duration.ofSeconds(2));
        assertThat(recorder.of(ALPHA, NODE_1).since()).isEqualTo(NOON.plusSeconds(7));
        for (int round = 0; round < 8; round++) {
            pass(Duration.ofMillis(250));
            recorder.look();
        }
        beat();
        recorder.look();
        pass(Duration.ofSeconds(3));
        recorder.look();
        assertThat(recorder.of(ALPHA, NODE_1).times()).containsExactly(NOON.plusSeconds(5), NOON.plusSeconds(9));
    }

    @Test
    void theRecording_endsAnHourAfterTheLastLook() {
        recorder.of(ALPHA, NODE_1);
        pass(Duration.ofMinutes(50));
        recorder.look(); // does not prolong it
        pass(Duration.ofMinutes(11));
        recorder.look();
        beat();
        assertThat(recorder.of(ALPHA, NODE_1).since()).isEqualTo(NOON.plus(Duration.ofMinutes(61)));
    }

    private void beat() {
        assertThat(leases.beat(ALPHA, NODE_1, 11)).isCompletedWithValue(true);
    }

    private void pass(Duration time) {
        ticker.advance(time);
        clock.advance(time);
    }
}
