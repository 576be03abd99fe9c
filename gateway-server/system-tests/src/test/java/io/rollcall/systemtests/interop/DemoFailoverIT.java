package io.rollcall.systemtests.interop;

import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that demo node processes elect a new leader after the leader is killed. ElectionTest covers the election rules.
 */
@Tag("long")
class DemoFailoverIT {
    private static final int NODES = 3;

    @Test
    void anotherNodeLeads_afterTheLeaderIsKilled(@TempDir Path dir) throws Exception {
        List<ChildProcess> nodes = new ArrayList<>();
        try (InProcessGateway gateway =
                        InProcessGateway.start(dir, "--heartbeat-interval", "500ms", "--node-timeout", "6s");
                GatewayClient observer = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").nodeDirectory(NODES + 1)))
                        .build()) {
            for (int id = 1; id <= NODES; id++) {
                nodes.add(gateway.demoNode("alpha", id));
            }
            await().ignoreExceptions().until(() -> observer.nodes().nodes().size() == NODES);
            int first = awaitLeaderOtherThan(observer, 0);
            nodes.get(first - 1).kill();
            awaitLeaderOtherThan(observer, first);
        } finally {
            nodes.forEach(ChildProcess::close);
        }
    }

    private static int awaitLeaderOtherThan(GatewayClient observer, int previous) {
        return await("a new leader")
                .ignoreExceptions()
                .until(() -> observer.leader().leader().map(Node::id).filter(id -> id != previous), Optional::isPresent)
                .orElseThrow();
    }
}
