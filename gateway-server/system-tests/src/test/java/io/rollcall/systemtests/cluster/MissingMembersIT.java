package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.cluster;
import static io.rollcall.systemtests.harness.NodeCalls.joinWithDisk;
import static io.rollcall.systemtests.harness.NodeCalls.leave;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.ClusterSummary;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A missing member has no entry in the node list, so its record takes its own path through etcd and backups. */
@Tag("long")
class MissingMembersIT {
    @Test
    void h1_missingAndRetiredMembers_reachAnotherGateway_andSurviveATakeoverAndARestore(@TempDir Path dir)
            throws Exception {
        String backup = dir.resolve("backup.zip").toString();
        GatewayBuilder first = GatewayPair.first(dir, "--heartbeat-interval=10m", "--node-timeout=1d");
        ClusterSummary expected;
        try (InProcessGateway owner = first.start();
                InProcessGateway standby = GatewayPair.second(
                                owner, dir, "--heartbeat-interval=10m", "--node-timeout=1d")
                        .start();
                MemberChannel one = node(standby, 1)) {
            joinWithDisk(one, 1);
            for (int id = 2; id <= 5; id++) {
                try (MemberChannel member = node(standby, id)) {
                    String failure = id == 2 ? "exit status 3" : "";
                    boolean retires = id == 5;
                    joinWithDisk(member, id);
                    leave(member, id, request -> request.setFailure(failure).setRetire(retires));
                }
            }
            awaitMissing(one, "2 failed exit status 3", "3 offline", "4 offline");
            ConsoleHttp admin = new ConsoleHttp(standby);
            admin.signIn("admin", owner.consolePassword());
            await().untilAsserted(() -> assertThat(admin.page("/events")).contains("reported \"exit status 3\""));
            retire(admin, "node=4");
            expected = awaitMissing(one, "2 failed exit status 3", "3 offline");
            awaitCluster(owner, expected);
            BackupCommands.run(0, first, "backup", backup);

            owner.shutDown();
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(() -> NodeCalls.reportItself(one, 1));
            awaitCluster(standby, expected);
            retire(admin, "node=2&node=3");
            expectAfterRestart(first, awaitMissing(one));
        }

        first.options("--etcd-prefix=/" + UUID.randomUUID() + "/");
        BackupCommands.run(0, first, "restore", backup);
        expectAfterRestart(first, expected);
    }

    private static void retire(ConsoleHttp admin, String nodes) throws Exception {
        assertThat(admin.submit("/namespaces/alpha/remove-nodes?" + nodes, Map.of("reason", "a test"))
                        .statusCode())
                .isEqualTo(303);
    }

    private static ClusterSummary awaitMissing(MemberChannel channel, String... members) {
        return await().until(
                        () -> cluster(channel),
                        cluster -> cluster.getHealth().equals(members.length == 0 ? "healthy" : "degraded")
                                && cluster.getNotReadyList().stream()
                                        .map(node -> (node.getNodeId() + " " + node.getState() + " "
                                                        + node.getMessage())
                                                .strip())
                                        .toList()
                                        .equals(List.of(members)));
    }

    private static void expectAfterRestart(GatewayBuilder builder, ClusterSummary expected) throws Exception {
        try (InProcessGateway gateway = builder.start()) {
            awaitCluster(gateway, expected);
        }
    }

    private static void awaitCluster(InProcessGateway gateway, ClusterSummary expected) throws Exception {
        try (MemberChannel channel = node(gateway, 1)) {
            await().untilAsserted(() -> assertThat(cluster(channel)).isEqualTo(expected));
        }
    }
}
