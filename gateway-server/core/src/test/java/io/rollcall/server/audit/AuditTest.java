package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.rollcall.adminui.ConsoleAudit.UserAction;
import io.rollcall.adminui.ConsoleReports.CheckedLines;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.alarm.Alarm;
import io.rollcall.server.alarm.Alarm.Matter;
import io.rollcall.server.alarm.Alarm.Subject;
import io.rollcall.server.alarm.Alarms;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.namespace.NamespaceName;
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

/** The log's life with the gateway's: begun with it, and ended with it. */
class AuditTest {
    @TempDir
    private Path dataDir;

    private final TestClock clock = new TestClock(LogDirectory.NOON);
    private final Alarms alarms = new Alarms(clock, whose -> {});

    private Audit open() throws IOException {
        return open(Optional.empty());
    }

    private Audit open(Optional<AuditEnd> kept) throws IOException {
        return Audit.open(dataDir, LogDirectory.ROOMY, clock, System::nanoTime, "1.2.3", alarms, kept);
    }

    @Test
    void startAndEnd_areOnRecord_andWhatWasNotedLast() throws Exception {
        LogDirectory directory = new LogDirectory(dataDir.resolve("audit"));
        try (Audit audit = open()) {
            assertThat(directory.events()).containsExactly("file-begun", "gateway-started");
            audit.reloads()
                    .taken(Subject.of(Matter.TRUST_POLICY, new NamespaceName("alpha")), Map.of("ca.pem", "c0ffee"));
            audit.reloads().refused(Subject.of(Matter.CERTIFICATE), "expired");
            audit.refusals().refused(Attributes.EMPTY, "a/b", Refusal.NOT_PERMITTED.because("no"));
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
        assertThat(directory.all().get(2).get("what").asText()).isEqualTo("trust_policy");
        assertThat(directory.all().get(2).at("/files/ca.pem").asText()).isEqualTo("c0ffee");
        assertThat(directory.all().get(3).has("namespace")).isFalse();
        assertThat(directory.all().get(3).get("reason").asText()).isEqualTo("BAD_MATERIAL");
        assertThat(directory.all().get(3).get("message").asText()).isEqualTo("expired");
        assertThat(directory.verify()).isEqualTo("fits");
    }

    /** Planted bug: lines before an edited one counted as checked. */
    @Test
    void checkedLines_areThoseThatTheStartRead_andAllLaterOnes() throws Exception {
        LogDirectory directory = new LogDirectory(dataDir.resolve("audit"));
        try (Audit audit = open()) {
            assertThat(checked(audit)).isEqualTo("1 to 2");
            audit.console().act("admin", "", new UserAction("reset", ""));
            assertThat(checked(audit)).isEqualTo("1 to 3");
            ChainHead head =
                    ChainHead.parse(audit.checkedLines().orElseThrow().head()).orElseThrow();
            assertThat(directory.verify(head)).isEqualTo("fits");
        }
        try (Audit audit = open()) {
            assertThat(checked(audit)).as("with the end and the start").isEqualTo("1 to 5");
        }
        List<String> lines = new ArrayList<>(directory.lines(1));
        lines.set(2, lines.get(2).replace("reset", "remove"));
        directory.rewrite(1, lines);
        try (Audit audit = open()) {
            assertThat(checked(audit)).as("after the last line that fits").isEqualTo("3 to 5");
        }
    }

    @Test
    void linesThatTheStoreDoesNotKnow_areNotChecked() throws Exception {
        String later = "99:" + "0".repeat(64);
        try (Audit audit = open(Optional.of(new AuditEnd(later, List.of())))) {
            assertThat(checked(audit)).isEqualTo("3 to 3");
        }
    }

    private static String checked(Audit audit) {
        CheckedLines lines = audit.checkedLines().orElseThrow();
        return lines.from() + " to " + lines.to();
    }

    @Test
    void aLogThatCannotBeWritten_isToldAtTheStart_andWhileItRuns() throws Exception {
        Path directory = dataDir.resolve("audit");
        Files.writeString(directory, "no directory");
        assertThatThrownBy(this::open)
                .isInstanceOf(IOException.class)
                .hasMessage("the audit log " + directory + " cannot be written (NotDirectoryException);"
                        + " make room on its disk, or let the gateway's user write there");
        Files.delete(directory);
        try (Audit audit = open()) {
            assertThat(audit.isWritable()).isTrue();
            Path file = new LogDirectory(directory).file(1);
            Files.move(file, dataDir.resolve("away"));
            assertThatThrownBy(() -> audit.console().act("admin", "", new UserAction("reset", "")))
                    .isInstanceOf(IOException.class);
            assertThat(audit.isWritable()).isFalse();
            assertThat(alarms.all()).extracting(Alarm::subject).containsExactly(Subject.of(Matter.AUDIT_LOG));
            Files.move(dataDir.resolve("away"), file);
            audit.console().act("admin", "", new UserAction("reset", ""));
            assertThat(audit.isWritable()).isTrue();
            assertThat(alarms.all()).isEmpty();
        }
    }
}
