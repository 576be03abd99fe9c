package io.rollcall.server.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.NodeStatus;
import io.rollcall.devcerts.NodeRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sessions of many nodes in one JVM, each with a certificate and a connection of its own, share threads. 1,000 of them
 * under {@code scripts/test --all}. How much memory each takes is printed, not judged.
 */
class ManySessionsIT {
    private static final int SESSIONS = Boolean.getBoolean("rollcall.all") ? 1_000 : 100;
    /** Event loops, executors and timers, and as many calls as happen to be open. */
    private static final int MORE_THREADS = 20;

    @Test
    void threadsDoNotGrowWithSessions(@TempDir Path dir) throws Exception {
        List<NodeRange> nodes = List.of(NodeRange.parse("alpha:1-" + SESSIONS));
        List<MemberNode> members = new ArrayList<>();
        try (GatewayProcess gateway = GatewayProcess.start(dir, nodes, "--heartbeat-interval", "5s")) {
            join(gateway, members, SESSIONS / 10);
            int threads = ClientJvm.threads().size();
            long bytes = ClientJvm.liveBytes();
            join(gateway, members, SESSIONS);
            long each = (ClientJvm.liveBytes() - bytes) / (SESSIONS - SESSIONS / 10);
            // Heartbeats that fell due during that collection all begin at once, and each has a thread for a second.
            int later = await("fewer threads than sessions")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> ClientJvm.threads().size(), count -> count < threads + MORE_THREADS);
            System.out.printf(
                    "%d sessions: %d threads (%d with a tenth of them), %d bytes of heap each%n",
                    SESSIONS, later, threads, each);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> members.get(0).client().nodes().nodes().stream()
                                    .filter(node -> node.status() == NodeStatus.ACTIVE)
                                    .count()
                            == SESSIONS);
            assertThat(members).allMatch(member -> member.lostHeartbeats().isEmpty());
        } finally {
            members.forEach(MemberNode::close);
        }
        await("the end of the threads").until(() -> ClientJvm.threads().isEmpty());
    }

    private static void join(GatewayProcess gateway, List<MemberNode> members, int upTo) {
        for (int id = members.size() + 1; id <= upTo; id++) {
            members.add(new MemberNode(
                    List.of(gateway.target()),
                    gateway.certs().namespace("alpha").nodeDirectory(id)));
        }
    }
}
