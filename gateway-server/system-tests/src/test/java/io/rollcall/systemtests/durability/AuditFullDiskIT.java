package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.reportLeader;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RemoveNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests a real gateway whose audit log is on a full disk. The gateway must refuse any change that it cannot write to
 * the audit log, even if the store is still writable.
 */
@Timeout(300)
@Tag("e2e")
class AuditFullDiskIT {
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path dir;

    private boolean isInStore;

    private void assertAuditUnavailable(Runnable change) {
        assertThatThrownBy(change::run).isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
            assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(TestNodePort.reason(refused)).isEqualTo(reason());
            assertThat(refused.getStatus().getDescription())
                    .isEqualTo("the change could not be written to the " + (isInStore ? "store" : "audit log")
                            + "; try again");
        });
    }

    private String reason() {
        return isInStore ? "STORE_UNAVAILABLE" : "AUDIT_UNAVAILABLE";
    }

    /** Starts a gateway that has only the database with its audit log on the small disk. */
    private InProcessGateway startWithLogOnSmallDisk(String store) throws IOException {
        isInStore = store.equals("sqlite");
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .options(GatewayBuilder.NO_RATE_LIMITS)
                .options("--store", store, "--node-timeout=" + NODE_TIMEOUT.toSeconds() + "s");
        builder.start().shutDown();
        Path database = dir.resolve("data").resolve(isInStore ? "registry.db" : "audit.db");
        Files.createSymbolicLink(database, Files.move(database, dir.resolve("disk/moved.db")));
        return builder.start();
    }

    @Test
    void d2_t4_aFullAuditDisk_refusesChanges_keepsHeartbeatsAndReads_andRecoversAutomatically() throws Exception {
        assertRefusesAndRecovers("memory");
    }

    @Test
    @Tag("long")
    void d2_t4_aFullDiskUnderTheEmbeddedStore_alsoRefusesConsoleActions_andRecoversAutomatically() throws Exception {
        assertRefusesAndRecovers("sqlite");
    }

    private void assertRefusesAndRecovers(String store) throws Exception {
        Replay replay = new Replay();
        try (SmallDisk disk = new SmallDisk(dir.resolve("disk"), "8m");
                InProcessGateway gateway = startWithLogOnSmallDisk(store);
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node2 = node(gateway, 2);
                MemberChannel node4 = node(gateway, 4)) {
            gateway.clock().freeze();
            AuditLines audit = new AuditLines(gateway.dataDir());
            ConsoleHttp admin = new ConsoleHttp(gateway);
            assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            String password = gateway.consolePassword();
            register(node1, 1, 11);
            register(node2, 2, 22);
            TestWatchClient watcher = new TestWatchClient(node1.channel(), replay, Integer.MAX_VALUE);

            disk.fill();
            // Register repeatedly until a call is refused. Although the disk is full, the first few calls may succeed,
            // because their audit records may fit in the file's last allocated block.
            await().untilAsserted(() -> assertAuditUnavailable(() -> register(node4, 4, System.nanoTime())));
            GetNodesResponse before = stub(node1).getNodes(GetNodesRequest.getDefaultInstance());
            int changes = audit.of("change").size();

            for (int round = 1; round <= 4; round++) {
                gateway.elapse(NODE_TIMEOUT.dividedBy(2));
                long incarnation = 1_000_000 + round;
                assertAuditUnavailable(() -> register(node4, 4, incarnation));
                assertAuditUnavailable(() -> reportLeader(node1, 1, 11, incarnation));
                assertAuditUnavailable(() -> stub(node2)
                        .removeNode(RemoveNodeRequest.newBuilder()
                                .setNodeId(2)
                                .setIncarnation(22)
                                .build()));
                assertThat(heartbeat(node1, 1, 11).getStatus()).isEqualTo("acknowledged");
                GetNodesResponse now = stub(node1).getNodes(GetNodesRequest.getDefaultInstance());
                assertThat(now.getRevision()).isEqualTo(before.getRevision());
                assertThat(now.getNodesList())
                        .extracting(NodeInfo::getNodeId)
                        .isEqualTo(before.getNodesList().stream()
                                .map(NodeInfo::getNodeId)
                                .toList())
                        .contains(1, 2);
            }
            assertThat(admin.changePassword(password, "a password that is never stored"))
                    .isEqualTo(503);
            assertThat(new ConsoleHttp(gateway).signIn("admin", password)).isEqualTo(303);
            assertThat(audit.of("change"))
                    .as("refused changes are not logged as changes")
                    .hasSize(changes);
            assertThat(replay.revision())
                    .as("D2: watchers receive no refused change")
                    .isEqualTo(before.getRevision());

            disk.free();
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> {
                register(node4, 4, 44);
                return true;
            });
            gateway.elapse(Duration.ofSeconds(1));
            assertThat(heartbeat(node2, 2, 22).getStatus())
                    .as("T4: the outage does not count against a lease")
                    .isEqualTo("acknowledged");
            assertThat(heartbeat(node1, 1, 11).getStatus()).isEqualTo("acknowledged");
            reportLeader(node1, 1, 11, 2_000_000);
            await().until(() -> replay.revision()
                    == stub(node1)
                            .getNodes(GetNodesRequest.getDefaultInstance())
                            .getRevision());
            watcher.cancel();

            List<JsonNode> resumed = audit.of("resumed");
            assertThat(resumed)
                    .singleElement()
                    .satisfies(line ->
                            assertThat(line.get("failed_since").asString()).isNotEmpty());
            gateway.shutDown();
            assertThat(audit.of("refusal", line -> line.get("reason").asString().equals(reason())))
                    .as("refusals during the outage are logged once space is available")
                    .isNotEmpty();
            assertThat(AuditVerification.of(gateway.dataDir()).fault()).isEmpty();
        }
    }
}
