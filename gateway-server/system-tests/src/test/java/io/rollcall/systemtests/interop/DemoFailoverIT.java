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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that demo node processes choose a new leader and keep working after the leader is killed. */
@Tag("long")
class DemoFailoverIT {
    private static final int NODES = 3;

    @ParameterizedTest
    @CsvSource({"RATIS, the replicated counter is", "JGROUPS, the view has 2 members"})
    void anotherNodeLeads_afterTheLeaderIsKilled(String framework, String report, @TempDir Path dir) throws Exception {
        List<ChildProcess> nodes = new ArrayList<>();
        try (InProcessGateway gateway =
                        InProcessGateway.start(dir, "--heartbeat-interval", "500ms", "--node-timeout", "6s");
                GatewayClient observer = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").nodeDirectory(NODES + 1)))
                        .build()) {
            for (int id = 1; id <= NODES; id++) {
                nodes.add(gateway.demoNode(framework, id, dir));
            }
            for (int id = 1; id <= NODES; id++) {
                nodes.get(id - 1).awaitLine("alpha/node-" + id + ": is a member");
            }
            int first = awaitLeaderOtherThan(observer, 0);
            nodes.get(first - 1).kill();
            // The leader can change again. A JGroups member that missed the last view leads alone until the merge.
            await("the new leader to report its work").until(() -> {
                int second = awaitLeaderOtherThan(observer, first);
                return nodes.get(second - 1).lines().stream().anyMatch(line -> line.contains(report));
            });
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
