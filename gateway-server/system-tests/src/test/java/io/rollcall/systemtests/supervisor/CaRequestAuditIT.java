package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests that the gateway records who has requested a supervised cluster's CA. */
class CaRequestAuditIT {
    private static final String REQUEST = "rollcall.ca-request";

    @Test
    void s5_eachRequestForTheCa_isAuditedOnce(@TempDir Path dir) throws Exception {
        String longest = "k".repeat(1_024);
        try (InProcessGateway gateway = GatewayBuilder.in(dir).start();
                MemberChannel member = NodeCalls.node(gateway, 1);
                MemberChannel node = NodeCalls.node(gateway, 2)) {
            NodeCalls.joinWithDisk(member, 1);

            publish(node, 21, Map.of(REQUEST, "first"));
            publish(node, 21, Map.of(REQUEST, "first")); // A retry.
            publish(node, 21, Map.of(REQUEST, "first", "zone", "a")); // An unrelated update.
            publish(node, 22, Map.of(REQUEST, "first")); // A new session continues the request.
            publish(node, 22, Map.of(REQUEST, longest));
            publish(node, 22, Map.of());
            publish(node, 22, Map.of(REQUEST, longest));
            NodeCalls.join(
                    node,
                    2,
                    request -> request.setIncarnation(0).setJoining(false).putMetadata(REQUEST, "legacy"));

            AuditLines audit = new AuditLines(dir.resolve("data"));
            List<JsonNode> records =
                    audit.of("change", line -> line.path("request").has("ca_request"));
            assertThat(records)
                    .map(line -> line.at("/request/ca_request").asString())
                    .containsExactly(hash("first"), hash(longest), hash(longest), hash("legacy"));
            assertThat(records).allMatch(line -> line.path("caller").asString().endsWith("/alpha/node/2"));
            assertThat(audit.text()).doesNotContain("k".repeat(100));

            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn(
                    "admin",
                    Files.readString(dir.resolve("data/console-admin-password")).strip());
            await().untilAsserted(() -> assertThat(console.page("/api/v1/audit?text=requested"))
                    .contains("node 2 requested the cluster's CA"));
        }
    }

    private static void publish(MemberChannel node, long incarnation, Map<String, String> metadata) {
        NodeCalls.join(node, 2, request -> request.setIncarnation(incarnation).putAllMetadata(metadata));
    }

    private static String hash(String request) {
        return Hashing.sha256().hashString(request, StandardCharsets.UTF_8).toString();
    }
}
