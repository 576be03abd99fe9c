package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.audit.AuditVerification;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.RegisterNodeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that after a crash, the audit log still has an intact hash chain and contains every acknowledged change (D1).
 * The gateway is killed at random times, including while it is archiving closed log files. The test also simulates
 * machine crashes, which lose data that was not yet synced to disk.
 */
@Timeout(600)
class AuditCrashIT {
    private static final int CRASHES = Boolean.getBoolean("rollcall.all") ? 4 : 2;
    private static final String TORN_LINE = "{\"seq\":99999,\"time\":\"2026-01-31T12:00";

    @TempDir
    private Path dir;

    /**
     * The registrations that the gateway acknowledged, as a map from incarnation (session ID) to committed revision.
     */
    private final Map<Long, Long> acknowledged = new ConcurrentSkipListMap<>();

    private long incarnation;
    /** The number of audit log lines lost in simulated machine crashes. */
    private int lostLines;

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
        try (GatewayProcess gateway = GatewayProcess.start(dir, crashOptions())) {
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

    private static String[] crashOptions() {
        return new String[] {
            "--audit-file-size", "16KiB", "--quota-write-rate", "1000000", "--quota-node-write-rate", "1000000"
        };
    }

    @Test
    void d1_theChainSurvivesSigkillAndRestart_andNoAcknowledgedChangeIsMissing() throws Exception {
        long seed = Long.getLong("rollcall.seed", System.nanoTime());
        Random random = new Random(seed);
        System.out.println("seed " + seed);
        AuditLines audit = new AuditLines(dir.resolve("data"));
        int crashes = 0;
        // Repeat until at least one crash has lost audit lines. A crash just after an fsync loses no lines.
        while (crashes < CRASHES - 1 || (lostLines == 0 && crashes < 10)) {
            crashUnderLoad(random);
            crashes++;
        }
        crashUnderLoad(random);
        crashes++;
        assertThat(acknowledged).hasSizeGreaterThan(crashes);
        assertThat(lostLines).as("lines lost in simulated machine crashes").isPositive();
        appendTornLine(audit);
        try (InProcessGateway gateway = InProcessGateway.start(dir, crashOptions())) {
            assertThat(gateway.log())
                    .as("the gateway reports that it dropped the incomplete line")
                    .anyMatch(line -> line.endsWith("dropped " + TORN_LINE.length() + " bytes of an incomplete line"));
            await("all closed files to be archived").until(() -> audit.files().size() == 1);
            gateway.shutDown();
        }

        assertThat(AuditVerification.of(dir.resolve("data")).fault()).isEmpty();
        assertThat(audit.of("gateway-started")).hasSize(crashes + 1);
        assertThat(audit.of("gateway-stopped")).hasSize(1);
        assertThat(audit.of("chain-broken")).isEmpty();
        List<JsonNode> recovered = audit.of("recovered");
        assertThat(recovered).isNotEmpty();
        assertThat(recovered.get(recovered.size() - 1).get("dropped_bytes").asInt())
                .isEqualTo(TORN_LINE.length());

        assertThat(audit.archiveFiles("alpha"))
                .as("files were archived during the test")
                .isNotEmpty();
        List<JsonNode> all = audit.all();
        assertThat(all).as("no line is missing").hasSize((int)
                all.get(all.size() - 1).get("seq").asLong());

        List<Long> logged = audit.of("change").stream()
                .map(line -> line.path("request").path("incarnation").asLong())
                .toList();
        assertThat(logged).containsAll(acknowledged.keySet());
        // Verify that at its last startup, the gateway loaded a revision that includes every acknowledged change. The
        // audit log may also mention later revisions, for changes that a crash interrupted before they were committed.
        long last =
                acknowledged.values().stream().mapToLong(Long::longValue).max().orElseThrow();
        List<JsonNode> opened = audit.of(
                "namespace-opened", line -> line.get("namespace").asText().equals("alpha"));
        assertThat(opened.get(opened.size() - 1).get("revision").asLong()).isGreaterThanOrEqualTo(last);
    }

    /**
     * Appends an incomplete line to the audit log. A machine crash can leave such a line behind, but SIGKILL rarely
     * does.
     */
    private void appendTornLine(AuditLines audit) throws Exception {
        List<Path> files = audit.files();
        Path last = files.get(files.size() - 1);
        String content = Files.readString(last);
        Files.writeString(last, content.substring(0, content.lastIndexOf('\n') + 1));
        Files.writeString(last, TORN_LINE, StandardOpenOption.APPEND);
    }
}
