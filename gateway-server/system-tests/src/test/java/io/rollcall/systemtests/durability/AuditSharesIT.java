package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.Member;
import io.rollcall.server.testing.TestGate;
import io.rollcall.systemtests.harness.AuditLines;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One member that registers again and again pushes no other tenant's lines out, and hardly any of its own. */
@Timeout(300)
class AuditSharesIT {
    @TempDir
    private Path dir;

    private static MemberChannel node(InProcessGateway gateway, String namespace, int node) throws Exception {
        Member member = gateway.certs().namespace(namespace).node(node);
        return new MemberChannel(gateway, member.credential(), member.token());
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
    void aNamespaceThatFloods_givesUpItsOwnLines_underAnAlarm_andNobodyElseWaitsOrLosesAny() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(
                        dir,
                        "--audit-file-size",
                        "16KiB",
                        "--audit-max-size",
                        "128KiB",
                        "--quota-changes",
                        "1000000",
                        "--quota-member-changes",
                        "1000000");
                MemberChannel flooding = node(gateway, "alpha", 1);
                MemberChannel other = node(gateway, "beta", 1)) {
            AuditLines audit = new AuditLines(gateway.dataDir());
            register(other, 1, "10.0.0.1", 1);
            long incarnation = 0;
            while (audit.of("record-cut").isEmpty()) {
                for (int i = 0; i < 50; i++) {
                    register(flooding, 1, "10.0.0.1", ++incarnation);
                }
            }
            var led = stub(other)
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(1)
                            .setIncarnation(1)
                            .setTerm(7)
                            .build());
            assertThat(led.getStatus()).isEqualTo("updated");
            assertThat(stub(flooding)
                            .removeNode(RemoveNodeRequest.newBuilder()
                                    .setNodeId(1)
                                    .setIncarnation(incarnation)
                                    .build())
                            .getStatus())
                    .as("removal is never refused for it")
                    .isEqualTo("removed");
            String alarm = await("the alarm")
                    .until(
                            () -> gateway.log().stream()
                                    .filter(line -> line.contains("takes more than its share"))
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
            assertThat(alarm).contains("alpha: the audit record of alpha takes more than its share of audit-max-size");
            await("all closed files are sorted").until(() -> audit.files().size() == 1);
            assertThat(audit.of("record-cut"))
                    .extracting(line -> line.get("of").asText())
                    .contains("alpha")
                    .doesNotContain("beta");
            List<JsonNode> betas =
                    audit.of("change", line -> line.get("namespace").asText().equals("beta"));
            assertThat(betas)
                    .extracting(line -> line.get("method").asText())
                    .containsExactly("RegisterNode", "UpdateLeader");
            assertThat(audit.of(
                            "namespace-opened",
                            line -> line.get("namespace").asText().equals("beta")))
                    .hasSize(1);
            assertThat(Script.output("audit-verify", gateway.dataDir()))
                    .containsPattern("alpha is kept from line \\d+ of .* are deleted, on record")
                    .containsPattern("beta is kept from line \\d+ of [^,]*: \\d+ lines\n");
        }
    }

    /** Seen before: 122 KB a second. */
    @Test
    void aMemberThatRegistersAtItsNamespacesRate_isAddedUp_andWritesAHundredthOfWhatItDid() throws Exception {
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
                    assertThat(TestGate.reason(e)).isEqualTo("RATE_EXCEEDED");
                }
                gateway.elapse(Duration.ofSeconds(1));
            }
            long last = incarnation;
            AtomicInteger moves = new AtomicInteger();
            assertThatThrownBy(() -> {
                        // It may just have earned the one change a second that it has by itself, but not several.
                        while (moves.get() < 5) {
                            int move = moves.get() + 1;
                            register(flooding, 2, "10.9.9." + move, last + move);
                            moves.set(move);
                        }
                    })
                    .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                        assertThat(TestGate.reason(refused)).isEqualTo("RATE_EXCEEDED");
                    });
            assertThat(register(first, 1, "10.9.9.9", 2))
                    .as("the flood does not limit another member")
                    .isPositive();
            gateway.shutDown();
            List<JsonNode> lines =
                    audit.of("change", line -> line.path("caller").asText().endsWith("/node/2"));
            long addedUp = audit.of("summed-up", line -> line.path("node").asInt() == 2).stream()
                    .mapToLong(line -> line.get("more").asLong())
                    .sum();
            assertThat(acknowledged).isGreaterThan(100);
            assertThat(lines.size() + addedUp)
                    .as("each is told, by a line or in a sum")
                    .isEqualTo(100 + acknowledged + moves.get());
            assertThat(addedUp).isGreaterThan(acknowledged / 2);
            assertThat((audit.text().length() - bytes) / seconds)
                    .as("bytes per second")
                    .isLessThan(12_200);
        }
    }
}
