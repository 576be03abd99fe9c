package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.app.CrashingGateway;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the audit logs of two gateways that own a namespace in turn. */
@Tag("long")
class ClusterAuditIT {

    @Test
    void d2_aKillBetweenARecordAndItsCommit_leavesLogsThatVerify(@TempDir Path dir) throws Exception {
        GatewayJvm crashing = new GatewayJvm()
                .main(CrashingGateway.class)
                .environment(Map.of(CrashingGateway.CRASH_AT, CrashingGateway.Point.BEFORE_WRITE + ":2"));
        try (GatewayProcess a = first(dir).startProcess(crashing);
                InProcessGateway b = GatewayPair.startFrozen(second(a, dir));
                MemberChannel forwarded = node(b, 1);
                MemberChannel blocked = node(a, 2)) {
            register(forwarded, 1, 11);
            CompletableFuture<?> reply = CompletableFuture.runAsync(() -> register(blocked, 2, 22));
            a.process().awaitLine(CrashingGateway.BLOCKED);
            a.process().kill();
            assertThatThrownBy(reply::join).hasMessageContaining("UNAVAILABLE");
            a.process().exitCode();
            register(forwarded, 1, 12);
            b.shutDown();

            assertThat(changesOfRevision(a, 4)).as("the uncommitted change").hasSize(1);
            assertThat(changesOfRevision(b, 4)).as("the committed change").hasSize(1);
            assertThat(new AuditLines(b.dataDir())
                            .of(
                                    "namespace-opened",
                                    record -> record.path("revision").asLong() == 3))
                    .as("the next owner records the last committed revision")
                    .hasSize(1);
            AuditVerification.assertIntact(a.dataDir(), b.dataDir());
        }
    }

    private static List<JsonNode> changesOfRevision(RunningGateway gateway, long revision) {
        return new AuditLines(gateway.dataDir())
                .of("change", record -> record.at("/changes/0/revision").asLong() == revision);
    }
}
