package io.rollcall.server.registry.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.testing.TestTicker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the alarm that reports two processes using the same node id: when it is raised, and when it is cleared. */
class DuplicateNodeDetectorTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final Instant AT = Instant.parse("2026-11-01T12:00:00Z");
    private static final String HOST_A = "10.0.0.7";
    private static final String HOST_B = "10.0.0.8";

    private final TestTicker ticker = new TestTicker();
    private final List<Optional<NamespaceName>> notifications = new ArrayList<>();
    private final Alarms alarms = new Alarms(Clock.systemUTC(), notifications::add);
    private final DuplicateNodeDetector duplicates = new DuplicateNodeDetector(alarms, ticker);
    private long incarnation = 1;

    private void register(int node, String host) {
        Node registered = new Node(
                new Session(NodeId.of(node), new Incarnation(++incarnation, false)),
                new NodeDetails(host, 5000, List.of(), Map.of()),
                NodeStatus.ACTIVE,
                AT,
                1,
                AT,
                incarnation,
                NodeRole.MEMBER,
                new LeaseTiming(30_000, 300_000));
        SessionEnd displaced = new SessionEnd(new Incarnation(incarnation - 1, false), SessionEnd.Reason.REPLACED);
        duplicates.committed(
                ALPHA,
                NamespaceState.empty(AT),
                List.of(new LogEntry(new Change.NodeChanged(registered, Optional.of(displaced)), 1)));
    }

    private void sendStaleHeartbeat(int node) {
        duplicates.recordStaleHeartbeat(ALPHA, NodeId.of(node));
    }

    private List<String> activeAlarms() {
        duplicates.check();
        return alarms.all().stream().map(Alarm::problem).toList();
    }

    private void simulateDuplicate(int node, int rounds, Duration pause) {
        for (int i = 0; i < rounds; i++) {
            register(node, HOST_A);
            ticker.advance(pause);
            sendStaleHeartbeat(node);
            sendStaleHeartbeat(node);
        }
    }

    @Test
    void repeatedStaleHeartbeats_raiseOneAlarm_thatClearsAfterAQuietWindow() {
        simulateDuplicate(7, 2, Duration.ofSeconds(20));
        assertThat(activeAlarms()).isEmpty();
        simulateDuplicate(7, 1, Duration.ofSeconds(20));
        assertThat(activeAlarms())
                .containsExactly("two processes are alternately registering as node 7 (10.0.0.7:5000)");
        simulateDuplicate(7, 5, Duration.ofSeconds(20));
        assertThat(activeAlarms()).hasSize(1);
        assertThat(notifications).containsExactly(Optional.of(ALPHA));
        assertThat(alarms.forNamespace(Optional.of(BETA))).isEmpty();

        ticker.advance(Duration.ofSeconds(120));
        assertThat(activeAlarms()).hasSize(1);
        ticker.advance(Duration.ofSeconds(1));
        assertThat(activeAlarms()).isEmpty();
    }

    @Test
    void repeatedRestarts_raiseNoAlarm() {
        for (int i = 0; i < 50; i++) {
            register(7, HOST_A);
            ticker.advance(Duration.ofMillis(500));
            assertThat(activeAlarms()).isEmpty();
        }
    }

    @Test
    void aNodeThatKeepsMovingToNewAddresses_raisesNoAlarm() {
        for (int i = 0; i < 50; i++) {
            register(7, "10.0.1." + i);
            register(7, "10.0.1." + i);
        }
        assertThat(activeAlarms()).isEmpty();
    }

    /**
     * Legacy clients send no incarnation (session identifier), so the gateway cannot tell the heartbeats of two
     * processes apart. Only the alternating addresses in their registrations reveal the duplicate.
     */
    @Test
    void twoAlternatingAddresses_raiseTheAlarm_evenWithoutHeartbeats() {
        register(7, HOST_A);
        register(7, HOST_B);
        register(7, HOST_A);
        register(7, HOST_B);
        assertThat(activeAlarms()).isEmpty();
        register(7, HOST_A);
        assertThat(activeAlarms())
                .containsExactly(
                        "two processes are alternately registering as node 7 (10.0.0.7:5000 and 10.0.0.8:5000)");
    }

    @Test
    void manyHeartbeatsOfOneReplacedSession_raiseNoAlarm() {
        register(7, HOST_A);
        for (int i = 0; i < 50; i++) {
            sendStaleHeartbeat(7);
        }
        assertThat(activeAlarms()).isEmpty();
    }

    @Test
    void widelySpacedEvidence_raisesNoAlarm() {
        simulateDuplicate(7, 10, Duration.ofSeconds(61));
        assertThat(activeAlarms()).isEmpty();
    }

    /**
     * With a heartbeat interval of 30 s, the detection window is two minutes. Three session replacements at intervals
     * of 60 s span exactly that window, and must still raise the alarm.
     */
    @Test
    void evidenceSpanningExactlyTheWindow_raisesTheAlarm() {
        simulateDuplicate(7, 3, Duration.ofSeconds(60));
        assertThat(activeAlarms()).hasSize(1);
    }

    @Test
    void aStaleHeartbeatAtTheEndOfTheWindow_isEvidence_despiteChecksInBetween() {
        ticker.advance(Duration.ofMinutes(10));
        replaceAndSendStaleHeartbeatAfter(Duration.ofSeconds(120));
        replaceAndSendStaleHeartbeatAfter(Duration.ofSeconds(60));
        replaceAndSendStaleHeartbeatAfter(Duration.ofSeconds(60));
        assertThat(activeAlarms()).hasSize(1);
    }

    @Test
    void aStaleHeartbeatAfterTheWindow_isNotEvidence() {
        ticker.advance(Duration.ofMinutes(10));
        replaceAndSendStaleHeartbeatAfter(Duration.ofSeconds(121));
        replaceAndSendStaleHeartbeatAfter(Duration.ofSeconds(10));
        replaceAndSendStaleHeartbeatAfter(Duration.ofSeconds(10));
        assertThat(activeAlarms()).isEmpty();
    }

    private void replaceAndSendStaleHeartbeatAfter(Duration time) {
        register(7, HOST_A);
        ticker.advance(time);
        assertThat(activeAlarms()).isEmpty();
        sendStaleHeartbeat(7);
    }

    @Test
    void theAlarm_listsAtMostFiveNodes() {
        for (int node = 1; node <= 5; node++) {
            simulateDuplicate(node, 3, Duration.ofSeconds(1));
        }
        assertThat(activeAlarms()).singleElement().asString().endsWith("5 (10.0.0.7:5000)");
        for (int node = 6; node <= 7; node++) {
            simulateDuplicate(node, 3, Duration.ofSeconds(1));
        }
        assertThat(activeAlarms()).singleElement().asString().endsWith("5 (10.0.0.7:5000) and 2 more");
    }

    @Test
    void theAlarm_clears_whenTheNamespaceIsNoLongerServed() {
        simulateDuplicate(7, 3, Duration.ofSeconds(1));
        assertThat(activeAlarms()).hasSize(1);
        duplicates.end(ALPHA);
        assertThat(activeAlarms()).isEmpty();
    }

    @Test
    void nodesUpToTheLimit_areAllTracked() {
        for (int node = 1; node <= DuplicateNodeDetector.MAX_TRACKED_NODES; node++) {
            register(node, HOST_A);
        }
        sendStaleHeartbeat(1);
        simulateDuplicate(1, 2, Duration.ofSeconds(1));
        assertThat(activeAlarms()).hasSize(1);
    }

    /**
     * Verifies that the detector evicts the least recently updated entries when it tracks too many nodes, and that it
     * resumes tracking an evicted node when that node registers again.
     */
    @Test
    void nodesBeyondTheLimit_areEvicted_andDuplicatesAreStillDetected() {
        for (int node = 1; node <= 3 * DuplicateNodeDetector.MAX_TRACKED_NODES; node++) {
            register(node, HOST_A);
        }
        sendStaleHeartbeat(1); // ignored, because node 1 has been evicted
        simulateDuplicate(1, 2, Duration.ofSeconds(1));
        assertThat(activeAlarms()).isEmpty();

        simulateDuplicate(1, 1, Duration.ofSeconds(1));
        assertThat(activeAlarms()).hasSize(1);
    }
}
