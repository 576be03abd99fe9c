package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Script;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.UpdateLeaderRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests audit log retention while one node floods the log by registering in a loop. Other tenants must not lose any
 * audit records because of the flood. The flooding node's own tenant may lose only a few.
 */
@Timeout(300)
@Tag("e2e")
class AuditRetentionIT {
    @TempDir
    private Path dir;

    private static MemberChannel node(InProcessGateway gateway, String namespace, int node) throws Exception {
        DevCredentials credentials = gateway.certs().namespace(namespace).node(node);
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private static GatewayServiceBlockingStub stub(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel());
    }

    private static long register(MemberChannel channel, int node, String address, long incarnation) {
        return stub(channel)
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setIpAddress(address)
                        .setPort(5000)
                        .setIncarnation(incarnation)
                        .build())
                .getRevision();
    }

    @Test
    void aFloodingNamespace_losesOnlyItsOwnRecords_raisesAnAlarm_andBlocksNoCalls() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(
                        dir,
                        "--audit-max-size",
                        "256KiB",
                        "--quota-write-rate",
                        "1000000",
                        "--quota-node-write-rate",
                        "1000000");
                MemberChannel flooding = node(gateway, "alpha", 1);
                MemberChannel other = node(gateway, "beta", 1)) {
            AuditLines audit = new AuditLines(gateway.dataDir());
            register(other, 1, "10.0.0.1", 1);
            ConsoleHttp admin = new ConsoleHttp(gateway);
            admin.signIn("admin", gateway.consolePassword());
            admin.addAccount("anna", "viewer", "alpha");
            long incarnation = 0;
            while (audit.of("records-deleted").isEmpty()) {
                for (int i = 0; i < 50; i++) {
                    register(flooding, 1, "10.0.0.1", ++incarnation);
                }
            }
            var leaderReply = stub(other)
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(1)
                            .setIncarnation(1)
                            .setTerm(7)
                            .build());
            assertThat(leaderReply.getStatus()).isEqualTo("updated");
            assertThat(stub(flooding)
                            .removeNode(RemoveNodeRequest.newBuilder()
                                    .setNodeId(1)
                                    .setIncarnation(incarnation)
                                    .build())
                            .getStatus())
                    .as("a removal succeeds although the namespace exceeds its share of the audit log")
                    .isEqualTo("removed");
            String alarm = await("the retention alarm")
                    .until(
                            () -> gateway.log().stream()
                                    .filter(line -> line.contains("exceed their share"))
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
            assertThat(alarm).contains("alpha: the audit records of alpha exceed their share of audit-max-size");
            assertThat(audit.of("records-deleted"))
                    .extracting(line -> line.get("chain").asString())
                    .containsOnly("alpha");
            assertThat(audit.of("console-action", line -> line.toString().contains("anna")))
                    .as("the flood does not displace the creation of an account")
                    .extracting(line -> line.get("chain").asString())
                    .containsExactly("_accounts");
            List<JsonNode> betaChanges =
                    audit.of("change", line -> line.get("namespace").asString().equals("beta"));
            assertThat(betaChanges)
                    .extracting(line -> line.get("method").asString())
                    .containsExactly("RegisterNode", "UpdateLeader");
            assertThat(audit.of(
                            "namespace-opened",
                            line -> line.get("namespace").asString().equals("beta")))
                    .hasSize(1);
            assertThat(Script.output("rollcall-gateway audit verify", gateway.dataDir()))
                    .containsPattern(
                            "Chain alpha starts at record \\d+ .*; retention deleted its records up to \\d+, as recorded in the log")
                    .containsPattern("Chain beta starts at record 1 \\([^,]*\\) and has \\d+ records\n");
        }
    }

    /**
     * Verifies that repeated registrations are combined into summaries. With one record per registration, this load
     * would write about 122 KB per second to the audit log.
     */
    @Test
    @Tag("long")
    void registrationsAtTheNamespaceRateLimit_areSummarized_andWriteFewBytes() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel first = node(gateway, "alpha", 1);
                MemberChannel flooding = node(gateway, "alpha", 2)) {
            AuditLines audit = new AuditLines(gateway.dataDir());
            gateway.clock().freeze();
            register(first, 1, "10.0.0.1", 1);
            long incarnation = 0;
            for (int i = 0; i < 100; i++) {
                register(flooding, 2, "10.0.0.2", ++incarnation);
            }
            long bytes = audit.text().length();
            int seconds = 3;
            int acknowledged = 0;
            for (int second = 0; second < seconds; second++) {
                try {
                    while (true) {
                        register(flooding, 2, "10.0.0.2", ++incarnation);
                        acknowledged++;
                    }
                } catch (StatusRuntimeException e) {
                    assertThat(TestNodePort.reason(e)).isEqualTo("RATE_EXCEEDED");
                }
                gateway.elapse(Duration.ofSeconds(1));
            }
            long last = incarnation;
            AtomicInteger addressChanges = new AtomicInteger();
            assertThatThrownBy(() -> {
                        // Registrations that change the node's address are subject to the per-node rate limit of one
                        // per second, and this node has used up its burst allowance. The first call may succeed, but
                        // five in a row must not.
                        while (addressChanges.get() < 5) {
                            int addressChange = addressChanges.get() + 1;
                            register(flooding, 2, "10.9.9." + addressChange, last + addressChange);
                            addressChanges.set(addressChange);
                        }
                    })
                    .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                        assertThat(TestNodePort.reason(refused)).isEqualTo("RATE_EXCEEDED");
                    });
            assertThat(register(first, 1, "10.9.9.9", 2))
                    .as("the flood does not limit another node")
                    .isPositive();
            gateway.shutDown();
            List<JsonNode> lines =
                    audit.of("change", line -> line.path("caller").asString().endsWith("/node/2"));
            long summarized = audit.of("summary", line -> line.path("node").asInt() == 2).stream()
                    .mapToLong(line -> line.get("count").asLong())
                    .sum();
            assertThat(acknowledged).isGreaterThan(100);
            assertThat(lines.size() + summarized)
                    .as("every registration has its own record or is counted in a summary")
                    .isEqualTo(100 + acknowledged + addressChanges.get());
            assertThat(summarized).isGreaterThan(acknowledged / 2);
            assertThat((audit.text().length() - bytes) / seconds)
                    .as("audit log bytes written per second")
                    .isLessThan(12_200);
        }
    }

    @Test
    void i4_aTeamsDeletedNamespaces_reduceNoOtherShare_afterARestart() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .enrollment()
                .options(GatewayBuilder.NO_RATE_LIMITS)
                .options(AdminCli.TOKEN_OPTION);
        try (InProcessGateway gateway = builder.start();
                MemberChannel flooding = node(gateway, "alpha", 1);
                MemberChannel other = node(gateway, "beta", 1)) {
            AdminCli admin = AdminCli.at(gateway);
            admin.ok("team create ci");
            for (int number = 0; number < 20; number++) {
                admin.ok("namespace create ci-" + number);
                admin.ok("namespace delete ci-" + number + " --reason done --yes");
            }
            for (int run = 1; run <= 800; run++) {
                register(run <= 40 ? other : flooding, 1, "10.0.0." + (1 + run % 2), run);
            }
        }

        try (InProcessGateway gateway =
                builder.options("--audit-max-size=512KiB").start()) {
            await().until(() ->
                    !new AuditLines(gateway.dataDir()).of("records-deleted").isEmpty());
            gateway.awaitLogged("records of alpha exceed");

            assertThat(gateway.log()).noneMatch(line -> line.contains("records of beta exceed"));
        }
    }
}
