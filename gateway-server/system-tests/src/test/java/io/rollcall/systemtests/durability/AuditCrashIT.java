package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests that after a crash, the audit log still has intact hash chains and contains every acknowledged change (D1).
 * The gateway is killed at random times. The tests also simulate power cuts, which lose data that was not yet synced
 * to disk.
 */
@Timeout(600)
@Tag("e2e")
class AuditCrashIT {
    private static final int CRASHES = 4;
    private static final int POWER_CUTS = Boolean.getBoolean("rollcall.all") ? 12 : 2;
    private static final int WAL_HEADER_BYTES = 32;
    private static final int WAL_FRAME_HEADER_BYTES = 24;

    @TempDir
    private Path dir;

    /**
     * The registrations that the gateway acknowledged, as a map from incarnation (session ID) to committed revision.
     */
    private final Map<Long, Long> acknowledged = new ConcurrentSkipListMap<>();

    private long incarnation;

    /** Registers a node repeatedly, each time with a new incarnation, until the gateway becomes unreachable. */
    private void registerUntilCrash(GatewayProcess gateway) throws Exception {
        DevCredentials node = gateway.certs().namespace("alpha").node(1);
        try (MemberChannel channel = new MemberChannel(gateway, node.credential(), node.token())) {
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
            while (true) {
                incarnation++;
                acknowledged.put(
                        incarnation,
                        stub.registerNode(RegisterNodeRequest.newBuilder()
                                        .setNodeId(1)
                                        .setIpAddress("10.0.0.1")
                                        .setPort(5000)
                                        .setIncarnation(incarnation)
                                        .build())
                                .getRevision());
            }
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode())
                    .as("%s", e.getStatus())
                    .isIn(Status.Code.UNAVAILABLE, Status.Code.CANCELLED, Status.Code.UNKNOWN);
        }
    }

    private void crashUnderLoad(Random random) throws Exception {
        int before = acknowledged.size();
        try (GatewayProcess gateway = GatewayProcess.start(dir, GatewayBuilder.NO_RATE_LIMITS)) {
            CompletableFuture<Void> node = CompletableFuture.runAsync(() -> {
                try {
                    registerUntilCrash(gateway);
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            int crashAfter = before + 50 + random.nextInt(100);
            await().pollInterval(Duration.ofMillis(1)).until(() -> acknowledged.size() > crashAfter || node.isDone());
            gateway.process().kill();
            gateway.process().exitCode();
            node.join();
        }
    }

    private static Random seededRandom() {
        long seed = Long.getLong("rollcall.seed", System.nanoTime());
        System.out.println("seed " + seed);
        return new Random(seed);
    }

    @Test
    @Tag("etcd")
    @Tag("long")
    void d1_theChainsSurviveSigkillAndRestart_andNoAcknowledgedChangeIsMissing() throws Exception {
        Random random = seededRandom();
        for (int crash = 0; crash < CRASHES; crash++) {
            crashUnderLoad(random);
        }
        assertThat(acknowledged).hasSizeGreaterThan(CRASHES);
        assertIntactAfter(CRASHES, 1);
    }

    /**
     * Each power cut truncates SQLite's write-ahead log at a random byte after the last acknowledged change, as if the
     * gateway had not yet synced the following commit or replied to it.
     */
    @Test
    void d1_afterAPowerCutDuringACommit_theChangeAndItsRecordAreBothLost() throws Exception {
        Random random = seededRandom();
        Path wal = dir.resolve("data/registry.db-wal");
        List<Long> lost = new ArrayList<>();
        for (int cut = 0; cut < POWER_CUTS; cut++) {
            long synced;
            String marker = "lost-in-power-cut-" + cut;
            try (InProcessGateway gateway = InProcessGateway.start(dir, GatewayBuilder.NO_RATE_LIMITS);
                    MemberChannel node = NodeCalls.node(gateway, 1)) {
                incarnation++;
                acknowledged.put(
                        incarnation, NodeCalls.register(node, 1, incarnation).getRevision());
                synced = Files.size(wal);
                NodeCalls.join(
                        node,
                        1,
                        request -> request.setJoining(false)
                                .setIncarnation(++incarnation)
                                .putMetadata("marker", marker));
                lost.add(incarnation);
                Crashes.simulate(gateway);
            }
            // The size of the file is no limit for the cut, because background writes can follow the change's commit.
            long committed = endOfTransaction(wal, marker);
            try (FileChannel file = FileChannel.open(wal, StandardOpenOption.WRITE)) {
                file.truncate(random.nextLong(synced, committed));
            }
            assertIntactAfter(cut + 1, cut + 1);
        }
        assertThat(loggedIncarnations()).doesNotContainAnyElementsOf(lost);
    }

    /**
     * Returns the offset in the write-ahead log at which the first transaction that contains the text ends. See
     * https://sqlite.org/fileformat.html#wal_file_format.
     */
    private static long endOfTransaction(Path wal, String text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(wal));
        int offset = new String(bytes.array(), StandardCharsets.ISO_8859_1).indexOf(text);
        assertThat(offset).as("the offset of %s in the write-ahead log", text).isPositive();
        int frameSize = WAL_FRAME_HEADER_BYTES + bytes.getInt(8);
        for (int frame = WAL_HEADER_BYTES; frame + frameSize <= bytes.limit(); frame += frameSize) {
            boolean isCommit = bytes.getInt(frame + 4) != 0;
            if (isCommit && frame + frameSize > offset) {
                return frame + frameSize;
            }
        }
        throw new AssertionError("the write-ahead log has no commit after offset " + offset);
    }

    private List<Long> loggedIncarnations() {
        return new AuditLines(dir.resolve("data"))
                .of("change").stream()
                        .map(line -> line.at("/request/incarnation").asLong())
                        .toList();
    }

    /** Starts and stops the gateway, and then checks the audit log. */
    private void assertIntactAfter(int crashes, int gracefulStops) throws Exception {
        InProcessGateway.start(dir).shutDown();
        AuditLines audit = new AuditLines(dir.resolve("data"));
        assertThat(AuditVerification.of(dir.resolve("data")).fault()).isEmpty();
        assertThat(audit.of("gateway-started")).hasSize(crashes + gracefulStops);
        assertThat(audit.of("gateway-stopped")).hasSize(gracefulStops);
        assertThat(audit.of("chain-broken")).isEmpty();
        assertThat(audit.of("records-deleted")).isEmpty();
        assertThat(loggedIncarnations()).containsAll(acknowledged.keySet());

        List<JsonNode> opened = audit.of(
                "namespace-opened", line -> line.get("namespace").asString().equals("alpha"));
        long loaded = opened.getLast().get("revision").asLong();
        assertThat(loaded).isGreaterThanOrEqualTo(Collections.max(acknowledged.values()));
        List<Long> recorded = audit.of("change").stream()
                .flatMap(line -> line.get("changes").findValues("revision").stream())
                .map(JsonNode::asLong)
                .toList();
        List<Long> committed = LongStream.rangeClosed(1, loaded).boxed().toList();
        if (GatewayBuilder.isEtcdRun()) {
            // A crash between a record and its commit leaves an additional record.
            assertThat(recorded).containsAll(committed);
        } else {
            assertThat(recorded)
                    .as("a change and its record are one transaction")
                    .isEqualTo(committed);
        }
    }
}
