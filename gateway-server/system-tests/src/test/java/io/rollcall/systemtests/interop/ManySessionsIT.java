package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.NodeRange;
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
 * Sessions of many nodes in one JVM, each with a certificate and a connection of its own, share threads.
 */
class ManySessionsIT {
    /** Event loops, executors and timers, and as many calls as happen to be open. */
    private static final int MORE_THREADS = 20;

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
        ClientJvm jvm = new ClientJvm();
        try (RunningGateway gateway = gateway(50, "2s").start()) {
            try {
                joinOnSharedThreads(gateway, 50);
                assertThat(members).flatMap(MemberNode::failedHeartbeats).isEmpty();
            } finally {
                members.forEach(MemberNode::close);
            }
        }
        jvm.awaitNothingLeft();
    }

    /** Also prints the heap per session. The gateway is a process, so that its memory does not count. */
    @Test
    @Tag("long")
    @Tag("alone")
    void aThousandSessions_loseNoHeartbeat() throws Exception {
        ClientJvm jvm = new ClientJvm();
        try (RunningGateway gateway = gateway(1_000, "5s").startProcess()) {
            try {
                long bytes = ClientJvm.liveBytes();
                joinOnSharedThreads(gateway, 1_000);
                assertThat(members).flatMap(MemberNode::lostHeartbeats).isEmpty();
                System.out.printf("%d bytes of heap per session%n", (ClientJvm.liveBytes() - bytes) / members.size());
            } finally {
                members.forEach(MemberNode::close);
            }
        }
        jvm.awaitNothingLeft();
    }

    private void joinOnSharedThreads(RunningGateway gateway, int sessions) {
        join(gateway, sessions / 10);
        int threads = ClientJvm.threads().size();
        join(gateway, sessions);
        MemberNode.awaitHeartbeats(members, gateway, Duration.ZERO);
        // Heartbeats that became due during a stall start concurrently, and each keeps a thread for a second.
        await("fewer threads than sessions")
                .until(() -> ClientJvm.threads().size(), count -> count < threads + MORE_THREADS);
    }

    private void join(RunningGateway gateway, int upTo) {
        for (int id = members.size() + 1; id <= upTo; id++) {
            members.add(new MemberNode(
                    List.of(gateway.target()),
                    gateway.certs().namespace("alpha").nodeDirectory(id)));
        }
    }
}
