package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.Script;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the ways to read the audit log: {@code rollcall-gateway audit export}, standard output and the Events page. */
@Tag("etcd")
@Tag("e2e")
class AuditOutputIT {
    @TempDir
    private Path dir;

    private static void registerNode(RunningGateway gateway, int id) throws Exception {
        try (MemberChannel channel = node(gateway, id)) {
            register(channel, id, 11L * id);
        }
    }

    @Test
    void theExportOfARunningGateway_hasEveryRecord_andVerifies() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            registerNode(gateway, 1);
            AuditLines audit = new AuditLines(gateway.dataDir());
            String before = audit.text();
            String export = Script.output("rollcall-gateway audit export", gateway.dataDir());
            assertThat(export).startsWith(before).contains(NodeCalls.address(1));
            assertThat(audit.text()).startsWith(export);
            assertThat(AuditVerification.of(Files.writeString(dir.resolve("export.jsonl"), export))
                            .fault())
                    .isEmpty();
        }
    }

    @Test
    void anExport_canBeFiltered_andRefusesInvalidArguments() throws Exception {
        Path data = dir.resolve("data");
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            registerNode(gateway, 1);
            gateway.elapse(Duration.ofSeconds(1));
            registerNode(gateway, 2);
            gateway.shutDown();
        }
        String since = new AuditLines(data).of("change").get(1).get("time").asString();
        String export =
                Script.output("rollcall-gateway audit export", data, "--namespace", "alpha", "--since=" + since);
        assertThat(export).contains(NodeCalls.address(2)).doesNotContain(NodeCalls.address(1));
        assertThat(export.lines()).allMatch(line -> line.contains("\"chain\":\"alpha\""));
        Script.Result invalidTime = Script.run("rollcall-gateway audit export", data, "--since=yesterday");
        assertThat(invalidTime.exit()).isEqualTo(2);
        assertThat(invalidTime.output()).contains("--since", "yesterday");
        Script.Result missing = Script.run("rollcall-gateway audit export", dir.resolve("nowhere"));
        assertThat(missing.exit()).isEqualTo(2);
        assertThat(missing.output()).contains("nowhere", "does not exist");
    }

    private static List<String> streamed(GatewayProcess gateway) {
        return gateway.log().stream().filter(line -> line.startsWith("{")).toList();
    }

    @Test
    void standardOutput_receivesEveryRecord_upToTheShutdown() throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir, "--audit-stdout=true")) {
            registerNode(gateway, 1);
            await().until(() -> streamed(gateway).stream().anyMatch(line -> line.contains(NodeCalls.address(1))));
            gateway.shutDown();
            assertThat(streamed(gateway))
                    .isEqualTo(new AuditLines(gateway.dataDir()).text().lines().toList());
        }
    }

    @Test
    void standardOutput_losesNoRecordInACrash_andIsOffByDefault() throws Exception {
        GatewayProcess killed = GatewayProcess.start(dir, "--audit-stdout=true");
        try (killed) {
            registerNode(killed, 1);
            killed.process().kill();
            killed.process().exitCode();
        }
        try (GatewayProcess restarted = GatewayProcess.start(dir, "--audit-stdout=true")) {
            restarted.shutDown();
            assertThat(Stream.concat(streamed(killed).stream(), streamed(restarted).stream())
                            .distinct())
                    .containsExactlyElementsOf(
                            new AuditLines(killed.dataDir()).text().lines().toList());
        }
        try (GatewayProcess silent = GatewayProcess.start(dir)) {
            silent.shutDown();
            assertThat(streamed(silent)).isEmpty();
        }
    }

    @Test
    void theEventsPage_listsEventsFromBeforeARestart() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            registerNode(gateway, 1);
            gateway.shutDown();
        }
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            admin.signIn("admin", gateway.consolePassword());
            String filter = "?namespace=alpha&kind=change";
            JsonNode event = new ObjectMapper()
                    .readTree(admin.page("/api/v1/audit" + filter))
                    .at("/events/0");
            assertThat(event.path("method").asString()).isEqualTo("RegisterNode");
            String link = "/events/" + event.path("id").asString();
            assertThat(admin.page("/events" + filter)).contains(link);
            assertThat(admin.page(link)).contains("spiffe://rollcall.dev/ns/alpha/node/1");
        }
    }
}
