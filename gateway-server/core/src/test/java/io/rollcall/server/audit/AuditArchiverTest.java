package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarm;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarm.Subject;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.testing.CompressedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that closed audit log files are split into one archive per namespace. When the archives exceed their size
 * limit, a busy namespace must lose only its own oldest lines.
 */
class AuditArchiverTest {
    private static final Settings LARGE_LIMIT =
            TestSettings.DEFAULTS.with(Setting.AUDIT_FILE_SIZE, 2_000L).with(Setting.AUDIT_MAX_SIZE, 2_000_000L);
    private static final Settings SMALL_LIMIT =
            TestSettings.DEFAULTS.with(Setting.AUDIT_FILE_SIZE, 2_000L).with(Setting.AUDIT_MAX_SIZE, 24_000L);
    private static final Settings TINY_LIMIT =
            TestSettings.DEFAULTS.with(Setting.AUDIT_FILE_SIZE, 2_000L).with(Setting.AUDIT_MAX_SIZE, 8_000L);
    private static final Consumer<ArchiveStep> NO_CRASH = step -> {};

    @TempDir
    private Path temp;

    private final TestClock clock = new TestClock(LogDirectory.NOON);
    private final Alarms alarms = new Alarms(clock, namespace -> {});
    private LogDirectory directory;
    private AuditTrail trail;

    @BeforeEach
    void setUp() throws Exception {
        directory = new LogDirectory(temp.resolve("audit"));
        open(LARGE_LIMIT);
    }

    @AfterEach
    void tearDown() throws Exception {
        trail.close();
    }

    private void open(Settings config) throws IOException {
        trail = new AuditTrail(
                AuditLog.open(directory.path, config, clock, Optional.empty()),
                new AuditRateLimiter(clock, System::nanoTime),
                alarms,
                clock);
    }

    private static ChainHead headOf(AuditTrail trail) {
        return ChainHead.parse(trail.end().head()).orElseThrow();
    }

    private void restart(Settings config) throws IOException {
        trail.close();
        open(config);
    }

    private AuditArchiver archiver(Settings config, Consumer<ArchiveStep> onStep) {
        return new AuditArchiver(directory.path, config, trail, alarms, clock, onStep);
    }

    private void write(String namespace, int lines) throws IOException {
        for (int i = 0; i < lines; i++) {
            trail.record(List.of(LogDirectory.event(namespace, "word-" + i)));
        }
    }

    private static List<String> words(List<JsonNode> lines) {
        return lines.stream().map(line -> line.path("word").asText()).toList();
    }

    private static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }

    @Test
    void closedFiles_areArchivedWithoutLossOrDuplicates() throws Exception {
        write("alpha", 20);
        write("beta", 3);
        write("alpha", 20);
        ChainHead before = headOf(trail);
        long active = trail.activeFile();
        assertThat(active).isGreaterThan(3);
        AuditArchiver archiver = archiver(LARGE_LIMIT, NO_CRASH);
        archiver.runOnce();
        assertThat(directory.file(1)).doesNotExist();
        assertThat(directory.numbers()).isEqualTo(upTo(headOf(trail).seq()));
        assertThat(directory.archiveFiles().list()).containsOnlyKeys("alpha", "beta", "gateway");
        assertThat(words(directory.archivedLines("beta"))).isEqualTo(List.of("word-0", "word-1", "word-2"));
        assertThat(directory.archivedLines("gateway"))
                .extracting(line -> line.get("event").asText())
                .contains("file-begun")
                .doesNotContain("change");
        assertThat(directory.verify(before)).isEqualTo("ok");
        assertThat(directory.verify(headOf(trail))).isEqualTo("ok");
        archiver.runOnce();
        write("beta", 20);
        archiver.runOnce();
        assertThat(directory.numbers()).isEqualTo(upTo(headOf(trail).seq()));
        assertThat(directory.verify(before)).isEqualTo("ok");
        assertThat(alarms.all()).isEmpty();
    }

    /**
     * The archiver records its own work in the audit log. Verifies that those lines do not keep filling new log files,
     * which would make an idle log rotate and archive forever.
     */
    @Test
    void archiving_stopsWhenTheLogIsIdle() throws Exception {
        write("alpha", 50);
        AuditArchiver archiver = archiver(LARGE_LIMIT, NO_CRASH);
        for (int i = 0; i < 5; i++) {
            archiver.runOnce();
        }
        ChainHead before = headOf(trail);
        archiver.runOnce();
        assertThat(headOf(trail)).isEqualTo(before);
    }

    private static final class SimulatedCrash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Simulates a crash at the given archiving step, restarts, and verifies the log. This is repeated with a crash at
     * the first, second and third occurrence of the step.
     */
    @ParameterizedTest
    @EnumSource(ArchiveStep.class)
    void d1_aCrashAtAnyStep_neitherLosesNorDuplicatesLines(ArchiveStep crashStep) throws Exception {
        boolean isPruning = crashStep.name().startsWith("PRUNE");
        Settings config = isPruning ? TINY_LIMIT : LARGE_LIMIT;
        for (int occurrence = 1; occurrence <= 3; occurrence++) {
            write("alpha", 60);
            write("beta", 5);
            int[] left = {occurrence};
            AuditArchiver crashing = archiver(config, step -> {
                if (step == crashStep && --left[0] == 0) {
                    throw new SimulatedCrash();
                }
            });
            assertThatThrownBy(crashing::runOnce).isInstanceOf(SimulatedCrash.class);
            assertThat(directory.verify(headOf(trail)))
                    .as("killed at step %s, occurrence %d", crashStep, occurrence)
                    .isEqualTo("ok");
            restart(LARGE_LIMIT);
            archiver(config, NO_CRASH).runOnce();
            assertThat(directory.verify(headOf(trail))).isEqualTo("ok");
            assertThat(directory.numbers()).doesNotHaveDuplicates();
            if (!isPruning) {
                assertThat(directory.numbers()).isEqualTo(upTo(headOf(trail).seq()));
            }
        }
    }

    @Test
    void aFloodingNamespace_raisesAnAlarm_andLosesOnlyItsOwnOldestLines() throws Exception {
        write("beta", 8);
        AuditArchiver archiver = archiver(SMALL_LIMIT, NO_CRASH);
        for (int i = 0; i < 40; i++) {
            write("alpha", 10);
            archiver.runOnce();
        }
        assertThat(words(directory.archivedLines("beta"))).hasSize(8);
        List<JsonNode> alpha = directory.archivedLines("alpha");
        assertThat(alpha.size()).isLessThan(100).isGreaterThan(5);
        assertThat(bytesOnDisk())
                .as("disk usage, allowing for two unarchived files")
                .isLessThanOrEqualTo(
                        SMALL_LIMIT.get(Setting.AUDIT_MAX_SIZE) + 2 * SMALL_LIMIT.get(Setting.AUDIT_FILE_SIZE));
        assertThat(alarms.all())
                .extracting(Alarm::subject)
                .contains(Subject.of(AlarmType.AUDIT_SHARE, new NamespaceName("alpha")));
        assertThat(alarms.all())
                .extracting(Alarm::subject)
                .doesNotContain(Subject.of(AlarmType.AUDIT_SHARE, new NamespaceName("beta")));
        assertThat(alarms.forNamespace(Optional.of(new NamespaceName("alpha"))))
                .as("the size of a share would reveal the number of namespaces")
                .noneMatch(alarm -> alarm.problem().matches(".*\\d.*"));
        assertThat(directory.verify(headOf(trail))).isEqualTo("ok");
        ChainVerifier verifier = new ChainVerifier(directory.path, null, (seq, text) -> {});
        assertThat(verifier.verify()).isEmpty();
        assertThat(verifier.archives())
                .filteredOn(archive -> archive.archive().equals("alpha"))
                .singleElement()
                .satisfies(archive -> {
                    assertThat(archive.firstLine())
                            .isEqualTo(alpha.get(0).get("seq").asLong());
                    assertThat(archive.deletedUpTo()).isPositive().isLessThan(archive.firstLine());
                });
        assertThat(verifier.archives())
                .filteredOn(archive -> archive.archive().equals("beta"))
                .singleElement()
                .satisfies(archive -> assertThat(archive.deletedUpTo()).isZero());
        // The audit log records that alpha's lines were deleted because of the size limit.
        List<JsonNode> gatewayLines = new ArrayList<>(directory.archivedLines("gateway"));
        gatewayLines.addAll(directory.all());
        assertThat(gatewayLines)
                .filteredOn(line -> line.path("event").asText().equals("record-cut"))
                .isNotEmpty()
                .anySatisfy(line -> {
                    assertThat(line.get("of").asText()).isEqualTo("alpha");
                    assertThat(line.get("cause").asText()).isEqualTo("size");
                });
    }

    @Test
    void aFloodOfRefusalsAndOtherActions_doesNotDisplaceAnAccountChange() throws Exception {
        trail.record(List.of(consoleAction("remove-account").accepted()));
        long accountChange = headOf(trail).seq();
        AuditArchiver archiver = archiver(SMALL_LIMIT, NO_CRASH);
        for (int i = 0; i < 80; i++) {
            trail.record(List.of(
                    consoleAction("remove-account").refused("FORBIDDEN"),
                    // A block has no namespace if the user administers a namespace that is not served.
                    consoleAction(i % 2 == 0 ? "change-password" : "block-certificate")
                            .accepted()));
            archiver.runOnce();
        }

        assertThat(directory.archivedLines("gateway").get(0).get("seq").asLong())
                .as("the flood has displaced newer lines without a namespace")
                .isGreaterThan(accountChange + 1);
        assertThat(directory.archivedLines("_accounts"))
                .extracting(line -> line.path("method").asText())
                .containsExactly("remove-account");
        assertThat(directory.verify(headOf(trail))).isEqualTo("ok");
    }

    private AuditEvent consoleAction(String name) {
        return AuditEvent.of(clock.instant(), AuditEvent.Kind.CONSOLE_ACTION).with("method", name);
    }

    private long bytesOnDisk() throws IOException {
        long bytes = 0;
        List<Path> files = new ArrayList<>(directory.files());
        directory.archiveFiles().list().values().forEach(archive -> files.addAll(archive.values()));
        for (Path file : files) {
            bytes += Files.size(file);
        }
        return bytes;
    }

    /**
     * The archiver writes audit lines that describe the contents of each namespace's archive. Those lines are later
     * moved to the {@code gateway} archive, where they are eventually deleted. Checks that the namespaces' archives can
     * still be verified after that deletion.
     */
    @Test
    void pruningTheGatewayArchive_keepsOtherArchivesVerifiable() throws Exception {
        write("beta", 12);
        AuditArchiver archiver = archiver(SMALL_LIMIT, NO_CRASH);
        for (int i = 0; i < 400; i++) {
            trail.record(List.of(LogDirectory.event("unscoped " + i)));
            archiver.runOnce();
        }
        assertThat(directory.archivedLines("gateway").get(0).get("seq").asLong())
                .isGreaterThan(20);
        assertThat(words(directory.archivedLines("beta"))).hasSizeGreaterThan(5);
        assertThat(directory.verify(headOf(trail))).isEqualTo("ok");
        Path oldest = directory
                .archiveFiles()
                .of("beta")
                .get(directory.archiveFiles().of("beta").firstKey());
        Files.delete(oldest);
        assertThat(directory.verify()).contains("kept/beta/", "is missing, but its deletion was not logged");
    }

    @Test
    void linesOlderThanTheRetention_areDeleted_andTheRestVerifies() throws Exception {
        write("alpha", 30);
        AuditArchiver archiver = archiver(LARGE_LIMIT, NO_CRASH);
        archiver.runOnce();
        clock.advance(Duration.ofDays(31));
        trail.record(List.of(AuditEvent.of(clock.instant(), AuditEvent.Kind.CHANGE)
                .in(new NamespaceName("beta"))
                .with("word", "late")));
        archiver.runOnce();
        assertThat(directory.archivedLines("alpha")).isEmpty();
        assertThat(directory.verify(headOf(trail))).isEqualTo("ok");
        long lastDeleted = directory
                .archiveFiles()
                .state("alpha", Long.MAX_VALUE)
                .orElseThrow()
                .lastLine();
        assertThat(lastDeleted).isGreaterThan(30);
        for (int i = 0; i < 20; i++) {
            trail.record(List.of(AuditEvent.of(clock.instant(), AuditEvent.Kind.CHANGE)
                    .in(new NamespaceName("alpha"))
                    .with("word", "new " + i)));
        }
        restart(LARGE_LIMIT);
        archiver(LARGE_LIMIT, NO_CRASH).runOnce();
        assertThat(words(directory.archivedLines("alpha"))).contains("new 0");
        assertThat(directory
                        .archiveFiles()
                        .state("alpha", Long.MAX_VALUE)
                        .orElseThrow()
                        .afterLine())
                .as("the archive still records that earlier lines existed")
                .isEqualTo(lastDeleted);
        assertThat(directory.verify(headOf(trail))).isEqualTo("ok");
    }

    /**
     * Builds a log in the format of earlier Rollcall versions, which had no archives and kept only a fixed number of
     * files. The log starts at file 5, as if files 1 to 4 had been deleted.
     */
    @Test
    void aLogFromAnEarlierVersion_isArchivedAndContinued() throws Exception {
        LogDirectory old = new LogDirectory(temp.resolve("old"));
        Files.createDirectories(old.path);
        ChainHead head = new ChainHead(1_000, "ab".repeat(32));
        for (long number = 5; number <= 7; number++) {
            StringBuilder file = new StringBuilder();
            List<AuditEvent> events = new ArrayList<>();
            events.add(AuditEvent.of(LogDirectory.NOON, AuditEvent.Kind.FILE_BEGUN)
                    .with("file", number)
                    .with("oldest_file", 5));
            for (int i = 0; i < 8; i++) {
                events.add(LogDirectory.event(i % 2 == 0 ? "alpha" : "beta", "old-" + number + i));
            }
            for (AuditEvent event : events) {
                String line = AuditLine.format(head, event.fields());
                file.append(line);
                head = AuditLine.headOf(line);
            }
            Files.writeString(old.file(number), file);
        }
        assertThat(old.verify(head)).isEqualTo("ok");
        try (AuditTrail log = new AuditTrail(
                AuditLog.open(old.path, LARGE_LIMIT, clock, Optional.empty()),
                new AuditRateLimiter(clock, System::nanoTime),
                alarms,
                clock)) {
            assertThat(headOf(log)).isEqualTo(head);
            AuditArchiver archiver = new AuditArchiver(old.path, LARGE_LIMIT, log, alarms, clock, NO_CRASH);
            for (int i = 0; i < 20; i++) {
                log.record(List.of(LogDirectory.event("alpha", "new-" + i)));
                archiver.runOnce();
            }
            assertThat(old.file(5)).doesNotExist();
            assertThat(old.verify(head)).isEqualTo("ok");
            assertThat(old.verify(headOf(log))).isEqualTo("ok");
            assertThat(old.numbers())
                    .isEqualTo(LongStream.rangeClosed(1_001, headOf(log).seq())
                            .boxed()
                            .toList());
            assertThat(words(old.archivedLines("beta"))).hasSize(12);
        }
    }

    @Test
    void aCorruptFile_isNotArchived_andRaisesAnAlarm() throws Exception {
        write("alpha", 40);
        List<String> lines = new ArrayList<>(directory.lines(2));
        lines.set(2, lines.get(2).replace("word-", "WORD-"));
        directory.rewrite(2, lines);
        AuditArchiver archiver = archiver(LARGE_LIMIT, NO_CRASH);
        archiver.runOnce();
        assertThat(directory.lines(2)).isEqualTo(lines);
        assertThat(directory.file(1)).doesNotExist();
        assertThat(directory.file(3)).doesNotExist();
        assertThat(alarms.all()).extracting(Alarm::subject).contains(Subject.of(AlarmType.AUDIT_BROKEN));
        assertThat(directory.verify()).isEqualTo("audit-000002.jsonl:3: the hash does not match the line's content");
    }

    @Test
    void aTruncatedFile_isNotArchived_toPreserveTheEvidence() throws Exception {
        write("alpha", 20);
        List<String> lines = directory.lines(2);
        directory.rewrite(2, lines.subList(0, lines.size() - 1));
        archiver(LARGE_LIMIT, NO_CRASH).runOnce();
        assertThat(directory.file(2)).exists();
        assertThat(directory.verify()).contains("does not follow line").startsWith("audit-000003.jsonl");
    }

    @Test
    void tamperingWithAnArchive_isDetected() throws Exception {
        write("alpha", 40);
        archiver(LARGE_LIMIT, NO_CRASH).runOnce();
        assertThat(directory.archiveFiles().of("alpha").size()).isGreaterThan(3);
        Path file = directory.archiveFiles().path("alpha", 2);
        List<String> original = CompressedText.lines(file);

        tamper(file, original, lines -> lines.set(2, lines.get(2).replace("word-", "WORD-")));
        assertThat(directory.verify())
                .isEqualTo("kept/alpha/000002.jsonl.gz:3: the hash does not match the line's content");
        tamper(file, original, lines -> lines.remove(2));
        assertThat(directory.verify())
                .startsWith("kept/alpha/000002.jsonl.gz:3: the hash chain is broken: line ")
                .contains("does not follow line");
        tamper(file, original, lines -> lines.add(2, lines.get(1)));
        assertThat(directory.verify())
                .startsWith("kept/alpha/000002.jsonl.gz:3: the hash chain is broken: line ")
                .contains("does not follow line");
        tamper(file, original, lines -> lines.remove(lines.size() - 1));
        assertThat(directory.verify())
                .startsWith("kept/alpha/000003.jsonl.gz:1: the hash chain is broken: the file does not follow line");
        tamper(file, original, lines -> {
            ArchivedLine line = ArchivedLine.parse(lines.get(1)).orElseThrow();
            String forged = AuditLine.format(
                            new ChainHead(line.line().seq() - 1, line.line().prev()),
                            LogDirectory.event("alpha", "forged").fields())
                    .strip();
            String hash = AuditLine.parse(forged).orElseThrow().hash();
            lines.set(
                    1,
                    ArchivedLine.format(forged, ArchivedLine.link(headerLink(lines), hash))
                            .strip());
        });
        assertThat(directory.verify())
                .startsWith("kept/alpha/000002.jsonl.gz:3: the hash chain is broken: line ")
                .contains("does not follow line");
        Files.delete(file);
        assertThat(directory.verify())
                .startsWith("kept/alpha/000003.jsonl.gz:1: the hash chain is broken: the file does not follow line");
        CompressedText.write(file, original);
        assertThat(directory.verify()).isEqualTo("ok");

        Path oldest = directory.archiveFiles().path("alpha", 1);
        byte[] bytes = Files.readAllBytes(oldest);
        Files.delete(oldest);
        assertThat(directory.verify())
                .isEqualTo("kept/alpha/000001.jsonl.gz: the file is missing, but its deletion was not logged");
        Files.write(oldest, bytes);
        long last = directory.archiveFiles().of("alpha").lastKey();
        Path newest = directory.archiveFiles().path("alpha", last);
        byte[] end = Files.readAllBytes(newest);
        Files.delete(newest);
        assertThat(directory.verify()).contains("the archive ends at line");
        Files.write(newest, end);
        CompressedText.write(directory.archiveFiles().path("alpha", 900), original);
        assertThat(directory.verify())
                .isEqualTo(
                        "kept/alpha/000900.jsonl.gz: unexpected archive file: the audit log has no record of its creation");
    }

    @Test
    void aCorruptOrTruncatedArchiveFile_isDetected() throws Exception {
        write("alpha", 40);
        archiver(LARGE_LIMIT, NO_CRASH).runOnce();
        Path file = directory.archiveFiles().path("alpha", 2);
        byte[] original = Files.readAllBytes(file);

        Files.write(file, Arrays.copyOf(original, original.length - 9));
        assertThat(directory.verify())
                .startsWith("kept/alpha/000002.jsonl.gz:end: the file cannot be fully decompressed");
        byte[] damaged = original.clone();
        damaged[original.length - 5] ^= 1; // corrupt the checksum
        Files.write(file, damaged);
        assertThat(directory.verify())
                .startsWith("kept/alpha/000002.jsonl.gz:end: the file cannot be fully decompressed");
        for (int extraBytes : new int[] {1, 2, 10, 100, 200_000}) {
            Files.write(file, Arrays.copyOf(original, original.length + extraBytes));
            assertThat(directory.verify())
                    .startsWith("kept/alpha/000002.jsonl.gz:end: the file cannot be fully decompressed")
                    .contains("has " + extraBytes + " trailing bytes");
        }
        Files.write(file, "not gzip".getBytes(StandardCharsets.US_ASCII));
        assertThat(directory.verify())
                .startsWith("kept/alpha/000002.jsonl.gz:end: the file cannot be fully decompressed");
    }

    /**
     * Earlier versions of Rollcall did not compress archive files. Verifies that an archive can mix such files with
     * compressed ones.
     */
    @Test
    void uncompressedArchiveFiles_areStillRead() throws Exception {
        write("alpha", 40);
        archiver(LARGE_LIMIT, NO_CRASH).runOnce();
        for (String archive : directory.archiveFiles().list().keySet()) {
            for (Map.Entry<Long, Path> file :
                    directory.archiveFiles().of(archive).entrySet()) {
                Path plain = directory.archiveFiles().uncompressed(archive, file.getKey());
                CompressedText.write(plain, CompressedText.lines(file.getValue()));
                Files.delete(file.getValue());
            }
        }
        assertThat(directory.verify()).isEqualTo("ok");

        write("alpha", 40);
        archiver(LARGE_LIMIT, NO_CRASH).runOnce();
        assertThat(directory.verify()).isEqualTo("ok");
        assertThat(directory.archiveFiles().of("alpha").values())
                .anyMatch(file -> file.toString().endsWith(".jsonl"))
                .anyMatch(file -> file.toString().endsWith(".jsonl.gz"));
    }

    private static String headerLink(List<String> lines) {
        return ArchiveHeader.parse(lines.get(0)).orElseThrow().afterLink();
    }

    private static void tamper(Path file, List<String> original, Consumer<List<String>> edit) throws IOException {
        List<String> lines = new ArrayList<>(original);
        edit.accept(lines);
        CompressedText.write(file, lines);
    }

    @Test
    void aHeadOfADeletedLine_isReportedAsNotComparable() throws Exception {
        trail.record(List.of(LogDirectory.event("alpha", "early")));
        ChainHead early = headOf(trail);
        AuditArchiver archiver = archiver(SMALL_LIMIT, NO_CRASH);
        archiver.runOnce();
        assertThat(directory.verify(early)).isEqualTo("ok");
        for (int i = 0; i < 20; i++) {
            write("alpha", 20);
            archiver.runOnce();
        }
        assertThat(directory.verify()).isEqualTo("ok");
        assertThat(directory.verify(early)).contains("is no longer retained, so it cannot be compared with --head");
        assertThat(directory.verify(new ChainHead(early.seq() + 1_000_000, early.hash())))
                .contains("but --head refers to line");
    }
}
