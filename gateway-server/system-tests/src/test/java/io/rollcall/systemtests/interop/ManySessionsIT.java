package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.ClientResources;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.RunningGateway;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the Java client shares threads among many node sessions in one JVM, even though each session has its own
 * certificate and connection.
 */
@Tag("long")
class ManySessionsIT {
    /**
     * The maximum number of additional threads that the JVM may start while the sessions are created. This margin
     * covers event loops, executors, timers and calls in flight.
     */
    private static final int MAX_EXTRA_THREADS = 20;

    /**
     * Heartbeats are sent at multiples of 250 ms, and each holds a thread until its reply arrives. With an interval of
     * 5 s, a twentieth of 1,000 sessions therefore needs a thread at the same moment.
     */
    private static final int SIMULTANEOUS_HEARTBEATS = 50;

    @TempDir
    private Path dir;

    private final List<MemberNode> members = new ArrayList<>();

    private GatewayBuilder gateway(int sessions, String heartbeatInterval) {
        return GatewayBuilder.in(dir)
                .nodes(List.of(NodeRange.of("alpha", 1, sessions)))
                .options(GatewayBuilder.NO_RATE_LIMITS)
                .options(LongLeases.withHeartbeatInterval(heartbeatInterval));
    }

    @Test
    void threadsDoNotGrowWithSessions() throws Exception {
        ClientResources resources = new ClientResources();
        try (RunningGateway gateway = gateway(50, "2s").start()) {
            try {
                joinOnSharedThreads(gateway, 50, MAX_EXTRA_THREADS);
                assertThat(members).flatMap(MemberNode::failedHeartbeats).isEmpty();
            } finally {
                members.forEach(MemberNode::close);
            }
        }
        resources.awaitAllReleased();
    }

    /**
     * Verifies that no heartbeat is lost with 1,000 sessions, and prints the heap usage per session. The gateway runs
     * in a separate process so that the gateway's memory is not counted.
     */
    @Test
    @Tag("alone")
    void aThousandSessions_loseNoHeartbeat() throws Exception {
        ClientResources resources = new ClientResources();
        try (RunningGateway gateway = gateway(1_000, "5s").startProcess()) {
            try {
                long bytes = ClientResources.liveBytes();
                joinOnSharedThreads(gateway, 1_000, MAX_EXTRA_THREADS + SIMULTANEOUS_HEARTBEATS);
                assertThat(members).flatMap(MemberNode::lostHeartbeats).isEmpty();
                System.out.printf(
                        "%d bytes of heap per session%n", (ClientResources.liveBytes() - bytes) / members.size());
            } finally {
                members.forEach(MemberNode::close);
            }
        }
        resources.awaitAllReleased();
    }

    private void joinOnSharedThreads(RunningGateway gateway, int sessions, int maxExtraThreads) {
        join(gateway, sessions / 10);
        int threads = ClientResources.threads().size();
        join(gateway, sessions);
        MemberNode.awaitHeartbeats(members, gateway, Duration.ZERO);
        // After the machine stalls, all overdue heartbeats are sent concurrently, which temporarily creates many worker
        // threads. Idle workers exit after a second, so wait for the thread count to drop.
        await("fewer threads than sessions")
                .until(() -> ClientResources.threads().size(), count -> count < threads + maxExtraThreads);
    }

    private void join(RunningGateway gateway, int lastId) {
        for (int id = members.size() + 1; id <= lastId; id++) {
            members.add(new MemberNode(
                    List.of(gateway.target()),
                    gateway.certs().namespace("alpha").nodeDirectory(id)));
        }
    }
}
