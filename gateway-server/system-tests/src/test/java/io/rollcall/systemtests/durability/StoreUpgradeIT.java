package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.audit.AuditVerification;
import io.rollcall.server.store.sqlite.StoreDumps;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.SessionEnd;
import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the upgrade from a data directory written by the November 2026 build (schema 1). The directory's audit log
 * consists of three files. All changes acknowledged by the old build must be present. The current build must leave
 * those files untouched, and start a new audit log in the database.
 *
 * <p>The fixtures in {@code stored-2026-11} are the old build's real output: {@code registry.sql} comes from
 * {@code sqlite3 .dump}, and the audit files are unmodified. Do not edit any of these fixtures. If you change a storage
 * format, for example by renaming a stored record component, add a migration instead.
 * The fixtures contain these nodes:
 *
 * <pre>
 *   alpha  node 1: bootstrap node, leader in term 3
 *          node 2: incarnation 22 replaced by 23
 *          node 3: removed
 *          node 4: failed
 *          node 5: registered without an incarnation
 *   beta   node 1: told to bootstrap the cluster, but the bootstrap is not yet confirmed
 * </pre>
 */
class StoreUpgradeIT {
    private static final String REGISTRY_ID = "b70e1b7619e593f7";
    private static final List<String> AUDIT_FILES =
            List.of("audit-000001.jsonl", "audit-000002.jsonl", "audit-000003.jsonl");

    @TempDir
    private Path dir;

    private final Map<String, MemberChannel> channels = new HashMap<>();

    private static byte[] readFixture(String name) throws IOException {
        try (InputStream file = StoreUpgradeIT.class.getResourceAsStream("/stored-2026-11/" + name)) {
            return Objects.requireNonNull(file, name).readAllBytes();
        }
    }

    @BeforeEach
    void installFixtures() throws Exception {
        Path audit = Files.createDirectories(dir.resolve("data/audit"));
        for (String name : AUDIT_FILES) {
            Files.write(audit.resolve(name), readFixture(name));
        }
        StoreDumps.write("/stored-2026-11/registry.sql", dir.resolve("data"));
    }

    @AfterEach
    void close() throws Exception {
        for (MemberChannel channel : channels.values()) {
            channel.close();
        }
    }

    private GatewayServiceBlockingStub stub(InProcessGateway gateway, String namespace, int node) throws Exception {
        MemberChannel channel = channels.get(namespace + node);
        if (channel == null) {
            DevCredentials credentials = gateway.certs().namespace(namespace).node(node);
            channel = new MemberChannel(gateway, credentials.credential(), credentials.token());
            channels.put(namespace + node, channel);
        }
        return GatewayServiceGrpc.newBlockingStub(channel.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private RegisterNodeResponse register(InProcessGateway gateway, String namespace, int node, long incarnation)
            throws Exception {
        return stub(gateway, namespace, node)
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setIpAddress("10.0.0." + node)
                        .setPort(5000)
                        .setIncarnation(incarnation)
                        .build());
    }

    private HeartbeatResponse heartbeat(InProcessGateway gateway, int node, long incarnation) throws Exception {
        return stub(gateway, "alpha", node)
                .heartbeat(HeartbeatRequest.newBuilder()
                        .setNodeId(node)
                        .setIncarnation(incarnation)
                        .build());
    }

    @Test
    void d1_anEarlierBuildsData_isPreserved_andItsAuditFilesAreUntouched() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            assertNodes(gateway);
            assertSessions(gateway);
            assertBootstrapAndTerm(gateway);
            gateway.shutDown();
        }
        assertThat(dir.resolve("data/audit").toFile().list()).containsExactlyInAnyOrderElementsOf(AUDIT_FILES);
        for (String name : AUDIT_FILES) {
            assertThat(dir.resolve("data/audit").resolve(name)).hasBinaryContent(readFixture(name));
        }
        AuditLines audit = new AuditLines(dir.resolve("data"));
        assertThat(audit.of("change")).isNotEmpty();
        assertThat(audit.of("chain-broken")).isEmpty();
        assertThat(AuditVerification.of(dir.resolve("data")).fault()).isEmpty();
    }

    private void assertNodes(InProcessGateway gateway) throws Exception {
        GetNodesResponse list = stub(gateway, "alpha", 2).getNodes(GetNodesRequest.getDefaultInstance());
        assertThat(list.getRegistryId()).isEqualTo(REGISTRY_ID);
        assertThat(list.getRevision()).isGreaterThanOrEqualTo(13);
        assertThat(list.getNodesList()).extracting(NodeInfo::getNodeId).containsExactly(1, 2, 5);
        assertThat(list.getNodes(0).getMetadataMap()).containsExactly(Map.entry("zone", "\"\u00e4\u4e2d\""));
        assertThat(list.getNodes(1).getMetadataMap()).containsExactly(Map.entry("rack", "b"));
        assertThat(list.getNodes(1).getCapabilitiesList()).containsExactly("raft");
        WatchNodesResponse first = stub(gateway, "alpha", 1)
                .watchNodes(WatchNodesRequest.newBuilder()
                        .setAfterRevision(12)
                        .setRegistryId(REGISTRY_ID)
                        .build())
                .next();
        assertThat(first.hasResync())
                .as("the earlier build's history is retained: " + first)
                .isFalse();
        assertThat(first.getRevision()).isGreaterThanOrEqualTo(13);
    }

    private void assertSessions(InProcessGateway gateway) throws Exception {
        assertThat(heartbeat(gateway, 1, 11).getStatus()).isEqualTo("acknowledged");
        assertThat(heartbeat(gateway, 2, 22).getEnded()).isEqualTo(SessionEnd.REPLACED);
        assertThat(heartbeat(gateway, 2, 23).getStatus()).isEqualTo("acknowledged");
        assertThat(heartbeat(gateway, 4, 44).getEnded()).isEqualTo(SessionEnd.EXPIRED);
        assertThat(heartbeat(gateway, 5, 0).getStatus()).isEqualTo("acknowledged");
        assertThatThrownBy(() -> register(gateway, "alpha", 3, 33)).hasMessageContaining("has ended (removed)");
    }

    private void assertBootstrapAndTerm(InProcessGateway gateway) throws Exception {
        assertThat(register(gateway, "alpha", 3, 34).getIsBootstrap()).isFalse();
        assertThat(register(gateway, "beta", 1, 101).getIsBootstrap())
                .as("B1: the bootstrap node keeps its grant")
                .isTrue();
        GetLeaderResponse leader = stub(gateway, "alpha", 1).getLeader(GetLeaderRequest.getDefaultInstance());
        assertThat(leader.getLeader().getNodeId()).isEqualTo(1);
        assertThat(leader.getTerm()).isEqualTo(3);
        assertThat(stub(gateway, "alpha", 2)
                        .updateLeader(UpdateLeaderRequest.newBuilder()
                                .setLeaderId(2)
                                .setTerm(2)
                                .setIncarnation(23)
                                .build())
                        .getStatus())
                .as("L1: a report with an older term fails")
                .isEqualTo("failed");
    }
}
