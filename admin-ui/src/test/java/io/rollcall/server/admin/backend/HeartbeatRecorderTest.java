package io.rollcall.server.admin.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRuntime;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.liveness.TestLease;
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
    private final SynchronousNamespace alpha = new SynchronousNamespace();
    private final Thread testThread = Thread.currentThread();
    private Duration pauseBeforeRead = Duration.ZERO;
    private NamespaceRuntime runtime = new NamespaceRuntime();
    private final HeartbeatRecorder recorder = new HeartbeatRecorder(
            leases,
            name -> runtime,
            (namespace, node) -> alpha.state().node(node).map(Node::session).orElse(null),
            () -> {
                // The cache's maintenance thread also reads the ticker, but only one thread may advance the clock.
                if (Thread.currentThread().equals(testThread)) {
                    advance(pauseBeforeRead);
                }
                return ticker.read();
            },
            clock);

    @BeforeEach
    void registerOneNode() {
        alpha.register(1, 11);
        leases.promoted(ALPHA, alpha.state(), Ownership.PERMANENT);
    }

    @Test
    void heartbeats_areRecordedOnceEach_startingWithTheFirstRead() {
        advance(Duration.ofSeconds(5));
        sendHeartbeat();
        advance(Duration.ofSeconds(2));
        assertThat(recorder.of(ALPHA, NODE_1).since()).isEqualTo(NOON.plusSeconds(7));
        for (int round = 0; round < 8; round++) {
            advance(Duration.ofMillis(250));
            recorder.poll();
        }
        sendHeartbeat();
        recorder.poll();
        advance(Duration.ofSeconds(3));
        recorder.poll();
        assertThat(recorder.of(ALPHA, NODE_1).times()).containsExactly(NOON.plusSeconds(5), NOON.plusSeconds(9));
    }

    @Test
    void aPauseDuringAPoll_isNotRecordedAsAHeartbeat() {
        pauseBeforeRead = Duration.ofMillis(1);
        recorder.of(ALPHA, NODE_1);
        pauseBeforeRead = Duration.ofMillis(100);

        assertThat(recorder.of(ALPHA, NODE_1).times()).hasSize(1);
    }

    @Test
    void aRecording_expiresAnHourAfterTheLastRead() {
        recorder.of(ALPHA, NODE_1);
        advance(Duration.ofMinutes(50));
        recorder.poll(); // polling does not postpone the time at which recording stops
        advance(Duration.ofMinutes(11));
        recorder.poll();
        sendHeartbeat();
        assertThat(recorder.of(ALPHA, NODE_1).since()).isEqualTo(NOON.plus(Duration.ofMinutes(61)));
    }

    private void sendHeartbeat() {
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11)).isCompletedWithValue(true);
    }

    private void advance(Duration time) {
        ticker.advance(time);
        clock.advance(time);
    }
}
