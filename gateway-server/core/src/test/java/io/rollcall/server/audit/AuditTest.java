package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.rollcall.adminui.ConsoleAudit.UserAction;
import io.rollcall.adminui.ConsoleReports.VerifiedLines;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarm;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarm.Subject;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.registry.AuditEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the audit log's lifecycle, from gateway startup to shutdown. */
class AuditTest {
    @TempDir
    private Path dataDir;

    private final TestClock clock = new TestClock(LogDirectory.NOON);
    private final Alarms alarms = new Alarms(clock, namespace -> {});

    private Audit open() throws IOException {
        return open(Optional.empty());
    }

    private Audit open(Optional<AuditEnd> storedEnd) throws IOException {
        return Audit.open(dataDir, LogDirectory.LARGE_LIMITS, clock, System::nanoTime, "1.2.3", alarms, storedEnd);
    }

    @Test
    void startupShutdownAndQueuedEvents_areLogged() throws Exception {
        LogDirectory directory = new LogDirectory(dataDir.resolve("audit"));
        try (Audit audit = open()) {
            assertThat(directory.events()).containsExactly("file-begun", "gateway-started");
            audit.reloads()
                    .applied(
                            Subject.of(AlarmType.TRUST_POLICY, new NamespaceName("alpha")), Map.of("ca.pem", "c0ffee"));
            audit.reloads().refused(Subject.of(AlarmType.CERTIFICATE), "expired");
            audit.refusals().onRefused(Attributes.EMPTY, "a/b", Refusal.NOT_PERMITTED.because("no"));
            assertThat(audit.refusals(Refusal.NOT_PERMITTED)).isEqualTo(1);
        }
        assertThat(directory.events())
                .containsExactly(
                        "file-begun",
                        "gateway-started",
                        "configuration",
                        "configuration",
                        "refusal",
                        "gateway-stopped");
        assertThat(directory.all().get(1).get("version").asText()).isEqualTo("1.2.3");
        assertThat(directory.all().get(2).get("outcome").asText()).isEqualTo("accepted");
        assertThat(directory.all().get(2).get("namespace").asText()).isEqualTo("alpha");
        assertThat(directory.all().get(2).get("type").asText()).isEqualTo("trust_policy");
        assertThat(directory.all().get(2).at("/files/ca.pem").asText()).isEqualTo("c0ffee");
        assertThat(directory.all().get(3).has("namespace")).isFalse();
        assertThat(directory.all().get(3).get("reason").asText()).isEqualTo("CONFIGURATION_INVALID");
        assertThat(directory.all().get(3).get("message").asText()).isEqualTo("expired");
        assertThat(directory.verify()).isEqualTo("ok");
    }

    /**
     * Checks which range of lines the audit log reports as intact. If the gateway finds an altered line at startup, the
     * reported range must contain only the lines written since that startup.
     */
    @Test
    void checkedLines_coverTheTailReadAtStartup_andAllLaterLines() throws Exception {
        LogDirectory directory = new LogDirectory(dataDir.resolve("audit"));
        try (Audit audit = open()) {
            assertThat(checked(audit)).isEqualTo("1 to 2");
            audit.console().recordAction("admin", "", new UserAction("reset", ""));
            assertThat(checked(audit)).isEqualTo("1 to 3");
            ChainHead head =
                    ChainHead.parse(audit.verifiedLines().orElseThrow().head()).orElseThrow();
            assertThat(directory.verify(head)).isEqualTo("ok");
        }
        try (Audit audit = open()) {
            assertThat(checked(audit))
                    .as("the verified range includes the shutdown and startup lines")
                    .isEqualTo("1 to 5");
        }
        List<String> lines = new ArrayList<>(directory.lines(1));
        lines.set(2, lines.get(2).replace("reset", "remove"));
        directory.rewrite(1, lines);
        try (Audit audit = open()) {
            assertThat(checked(audit))
                    .as("the verified range has only the lines written since the restart")
                    .isEqualTo("3 to 5");
        }
    }

    @Test
    void linesThatDoNotMatchTheStoredHead_doNotCountAsChecked() throws Exception {
        String later = "99:" + "0".repeat(64);
        try (Audit audit = open(Optional.of(new AuditEnd(later, List.of())))) {
            assertThat(checked(audit)).isEqualTo("3 to 3");
        }
    }

    private static String checked(Audit audit) {
        VerifiedLines lines = audit.verifiedLines().orElseThrow();
        return lines.from() + " to " + lines.to();
    }

    @Test
    void anUnwritableLog_isReportedAtStartup_andAtRuntime() throws Exception {
        Path directory = dataDir.resolve("audit");
        Files.writeString(directory, "not a directory");
        assertThatThrownBy(this::open)
                .isInstanceOf(IOException.class)
                .hasMessage("the audit log " + directory + " cannot be written (NotDirectoryException);"
                        + " free up disk space, or give the gateway's user write access");
        Files.delete(directory);
        try (Audit audit = open()) {
            assertThat(audit.isWritable()).isTrue();
            Path file = new LogDirectory(directory).file(1);
            Files.move(file, dataDir.resolve("away"));
            assertThatThrownBy(() -> audit.console().recordAction("admin", "", new UserAction("reset", "")))
                    .isInstanceOf(IOException.class);
            assertThat(audit.isWritable()).isFalse();
            assertThat(alarms.all()).extracting(Alarm::subject).containsExactly(Subject.of(AlarmType.AUDIT_LOG));
            Files.move(dataDir.resolve("away"), file);
            audit.console().recordAction("admin", "", new UserAction("reset", ""));
            assertThat(audit.isWritable()).isTrue();
            assertThat(alarms.all()).isEmpty();
        }
    }
}
