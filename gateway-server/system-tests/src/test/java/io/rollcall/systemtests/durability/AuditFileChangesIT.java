package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.audit.AuditVerification;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the audit log behaves in two situations: the locale uses non-ASCII digits, or a log file is truncated while
 * the gateway is running or stopped.
 */
@Timeout(300)
class AuditFileChangesIT {
    @TempDir
    private Path dir;

    private static void register(RunningGateway gateway, long incarnation) throws Exception {
        DevCredentials node = gateway.certs().namespace("alpha").node(1);
        try (MemberChannel channel = new MemberChannel(gateway, node.credential(), node.token())) {
            var unused = GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(1)
                            .setIpAddress("10.0.0.1")
                            .setPort(5000)
                            .setIncarnation(incarnation)
                            .build());
        }
    }

    private static void truncate(Path file, long length) throws Exception {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
        }
    }

    private static String awaitLog(InProcessGateway gateway, String part) {
        return Awaitility.await("a log line containing: " + part)
                .until(
                        () -> gateway.log().stream()
                                .filter(line -> line.contains(part))
                                .toList(),
                        lines -> !lines.isEmpty())
                .get(0);
    }

    @Test
    void aLocaleWithNonAsciiDigits_doesNotAffectFileNames_andTheLogContinuesAfterARestart() throws Exception {
        assertLogContinuesWithLocale("-Duser.language=ar -Duser.country=EG", Boolean.getBoolean("rollcall.all"));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Duser.language=th -Duser.country=TH -Duser.extensions=u-nu-thai",
                "-Duser.language=fa -Duser.country=IR",
                "-Duser.language=tr -Duser.country=TR"
            })
    void otherLocales_doNotAffectTheLog(String properties) throws Exception {
        assertLogContinuesWithLocale(properties, true);
    }

    private void assertLogContinuesWithLocale(String properties, boolean restartWithSameLocale) throws Exception {
        GatewayJvm jvm = new GatewayJvm().environment(Map.of("JAVA_TOOL_OPTIONS", properties, "LC_ALL", "C.UTF-8"));
        GatewayBuilder builder = GatewayBuilder.in(dir);
        AuditLines audit = new AuditLines(dir.resolve("data"));
        String before;
        try (GatewayProcess gateway = builder.startProcess(jvm)) {
            register(gateway, 1);
            before = audit.text();
            gateway.process().kill();
        }
        try (RunningGateway gateway = restartWithSameLocale ? builder.startProcess(jvm) : builder.start()) {
            register(gateway, 2);
            gateway.shutDown();
        }
        try (Stream<Path> files = Files.list(audit.directory())) {
            assertThat(files.map(file -> file.getFileName().toString()).toList())
                    .containsExactly("audit-000001.jsonl");
        }
        assertThat(audit.text()).startsWith(before).matches("[\\x00-\\x7f]*");
        assertThat(audit.of("change")).hasSize(2);
        assertThat(AuditVerification.of(dir.resolve("data")).fault()).isEmpty();
    }

    @Test
    void filesNamedWithNonAsciiDigits_areNotOverwritten_andStartupFailsWithInstructions() throws Exception {
        Path data;
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            data = gateway.dataDir();
            register(gateway, 1);
            gateway.shutDown();
        }
        // Rename the file so that its number is written in Arabic-Indic digits (U+0660, U+0661). Use a shell, because
        // this JVM's locale may be unable to encode the new name.
        String arabic = "audit-" + "\\331\\240".repeat(5) + "\\331\\241.jsonl";
        Process move = new ProcessBuilder(
                        "sh", "-c", "mv audit-000001.jsonl \"$(printf '" + arabic + "')\" && cat audit-*.jsonl | wc -c")
                .directory(data.resolve("audit").toFile())
                .start();
        long bytes = Long.parseLong(new String(move.getInputStream().readAllBytes()).strip());
        assertThat(move.waitFor()).isZero();
        assertThatThrownBy(() -> InProcessGateway.start(dir).close())
                .hasMessageContaining("is an audit log file with non-ASCII digits in its name")
                .hasMessageContaining("move the misnamed file out of the directory")
                .hasMessageContaining("rename the misnamed file using the digits 0 to 9");
        Process count = new ProcessBuilder("sh", "-c", "cat audit-*.jsonl | wc -c")
                .directory(data.resolve("audit").toFile())
                .start();
        assertThat(Long.parseLong(new String(count.getInputStream().readAllBytes()).strip()))
                .isEqualTo(bytes)
                .isPositive();
    }

    @Test
    void truncationWhileRunning_raisesAnAlarm_andTheLogContinuesInANewFile() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            AuditLines audit = new AuditLines(gateway.dataDir());
            Path first = audit.files().get(0);
            register(gateway, 1);
            truncate(first, 0);
            register(gateway, 2);
            assertThat(Files.size(first))
                    .as("the truncated file is not written to again")
                    .isZero();
            // The background task that archives audit files may also detect the truncation and log a different message
            // first, so wait for this specific message.
            assertThat(awaitLog(gateway, "the corruption is recorded in the log"))
                    .contains("the audit log was modified or corrupted")
                    .contains("audit-000001.jsonl has 0 bytes, but ");
            JsonNode broken = audit.of("chain-broken").get(0);
            assertThat(broken.get("file").asText()).isEqualTo("audit-000001.jsonl");
            assertThat(broken.get("bytes_found").asLong()).isZero();
            assertThat(audit.of("change")).singleElement().satisfies(line -> assertThat(
                            line.get("request").get("incarnation").asLong())
                    .isEqualTo(2));
            gateway.shutDown();
        }
        assertThat(AuditVerification.of(dir.resolve("data")).fault())
                .contains("audit-000002.jsonl:1", "does not follow line 0");
    }

    @Test
    void aLogThatEndsBeforeTheStoredHead_isReportedAtStartup() throws Exception {
        AuditLines audit = new AuditLines(dir.resolve("data"));
        Path file;
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            register(gateway, 1);
            file = audit.files().get(0);
            register(gateway, 2);
            Crashes.simulate(gateway);
        }
        // Truncate the file to its first line. Removing only the last few lines would cause no error, because the
        // gateway's store keeps a copy of recent lines and the gateway would restore them.
        List<String> lines = Files.readAllLines(file);
        Files.writeString(file, lines.get(0) + "\n");
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            String message = "at startup, the log's last line was line 1, but according to the store,"
                    + " the log had already reached line ";
            awaitLog(gateway, message);
            assertThat(audit.of("chain-broken")).singleElement().satisfies(line -> {
                assertThat(line.get("message").asText()).startsWith(message);
                assertThat(line.get("store_head").asText()).matches("\\d+:[0-9a-f]{64}");
            });
            register(gateway, 3);
            gateway.shutDown();
        }
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            assertThat(audit.of("chain-broken"))
                    .as("the truncation is reported only once")
                    .hasSize(1);
        }
    }
}
