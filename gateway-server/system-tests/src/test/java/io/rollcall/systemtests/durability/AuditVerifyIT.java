package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.audit.AuditVerification;
import io.rollcall.server.testing.CompressedText;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Script;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the verification of a real gateway's audit log, both intact and after tampering. To check output and exit
 * codes, some tests run {@code scripts/audit-verify}. The other tests call the verifier directly.
 * {@code AuditArchiverTest} covers more kinds of tampering.
 */
class AuditVerifyIT {
    private static final Pattern HEAD = Pattern.compile("audit log: .*head (\\d+:[0-9a-f]{64})");

    /** Holds the original audit log, and a copy for each test to tamper with. */
    @TempDir
    private static Path dir;

    private static AuditLines originalLog;
    /**
     * The hash chain heads that the gateway printed in its application log, oldest first. A head is the sequence number
     * and hash of the audit line that was newest at the time. The last head was printed at shutdown.
     */
    private static List<String> heads;

    private static long incarnation;

    private Path copy;
    private AuditLines audit;

    @BeforeAll
    static void write() throws Exception {
        try (InProcessGateway gateway =
                InProcessGateway.start(dir, "--audit-file-size=8KiB", "--quota-node-write-rate=1000")) {
            register(gateway, 60);
            originalLog = new AuditLines(gateway.dataDir());
            await("all closed files to be archived")
                    .until(() -> originalLog.files().size() == 1);
            gateway.shutDown();
            long lines = originalLog.all().size();
            await().until(() -> {
                heads = loggedHeads(gateway);
                return head().startsWith(lines + ":");
            });
        }
        assertThat(originalLog.archiveFiles("alpha")).hasSizeGreaterThan(3);
    }

    private static List<String> loggedHeads(InProcessGateway gateway) {
        return gateway.log().stream()
                .map(HEAD::matcher)
                .filter(Matcher::find)
                .map(match -> match.group(1))
                .toList();
    }

    private static void register(InProcessGateway gateway, int times) throws Exception {
        DevCredentials node = gateway.certs().namespace("alpha").node(1);
        try (MemberChannel channel = new MemberChannel(gateway, node.credential(), node.token())) {
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
            for (int i = 1; i <= times; i++) {
                incarnation++;
                stub.registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(1)
                        .setIpAddress("10.0.0.1")
                        .setPort(5000)
                        .setIncarnation(incarnation)
                        .build());
            }
        }
    }

    @BeforeEach
    void copy(TestInfo test) throws IOException {
        copy = dir.resolve(test.getTestMethod().orElseThrow().getName());
        try (Stream<Path> files = Files.walk(originalLog.directory())) {
            for (Path file : files.toList()) {
                Path to = copy.resolve("audit").resolve(originalLog.directory().relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(to);
                } else {
                    Files.copy(file, to);
                }
            }
        }
        audit = new AuditLines(copy);
    }

    private static String head() {
        return heads.get(heads.size() - 1);
    }

    /** Returns the n-th archived audit log file of the namespace alpha, counting from 1. */
    private Path file(int number) {
        return audit.archiveFiles("alpha").get(number - 1);
    }

    private String name(int number) {
        return audit.directory().relativize(file(number)).toString();
    }

    private interface Tampering {
        void apply(List<String> lines);
    }

    private void tamper(Path file, Tampering tampering) throws IOException {
        List<String> lines = new ArrayList<>(CompressedText.lines(file));
        tampering.apply(lines);
        CompressedText.write(file, lines);
    }

    private void assertFault(String location, String message) throws IOException {
        assertFault(location, message, AuditVerification.of(copy).fault());
    }

    private void assertFault(String location, String message, String fault) {
        assertThat(fault).contains(audit.directory().resolve(location).toString(), message);
    }

    private static Script.Result script(Object... arguments) throws IOException, InterruptedException {
        return Script.run("audit-verify", arguments);
    }

    @Test
    void anIntactLog_verifiesAcrossAllFiles_withAndWithoutAHead() throws Exception {
        assertThat(Script.output("audit-verify", copy))
                .contains("Verified " + audit.directory() + ": " + audit.all().size() + " lines, head " + head())
                .contains(
                        "Archive alpha starts at line ",
                        "Archive gateway starts at line 1 (",
                        "Audit log OK. To detect truncation too, pass --head with the latest 'audit log: head'"
                                + " value in the gateway's log.");
        assertThat(Script.output("audit-verify", audit.directory(), "--head=" + heads.get(0)))
                .doesNotContain("pass --head");
        assertThat(heads).hasSizeGreaterThan(originalLog.archiveFiles("gateway").size());
        for (String earlier : heads) {
            assertThat(AuditVerification.of(copy, earlier).fault()).isEmpty();
        }
    }

    @Test
    void anEditedLine_isDetected() throws Exception {
        tamper(file(2), lines -> lines.set(4, lines.get(4).replace("10.0.0.1", "10.0.0.2")));
        Script.Result result = script(audit.directory());
        assertThat(result.output()).startsWith("Audit log verification failed: ");
        assertFault(name(2) + ":5", "the hash does not match the line's content", result.output());
        assertThat(result.exit()).isEqualTo(1);
    }

    @Test
    void aDeletedLine_isDetected() throws Exception {
        tamper(file(2), lines -> lines.remove(4));
        assertFault(name(2) + ":5", "does not follow line");
    }

    @Test
    void swappedLines_areDetected() throws Exception {
        tamper(file(2), lines -> Collections.swap(lines, 4, 5));
        assertFault(name(2) + ":5", "does not follow line");
    }

    @Test
    void truncation_isDetectedWithASavedHead() throws Exception {
        Path last = audit.files().get(audit.files().size() - 1);
        int lineCount = audit.all().size();
        tamper(last, lines -> lines.remove(lines.size() - 1));
        assertThat(AuditVerification.of(copy).fault())
                .as("without a head, a truncated log still verifies")
                .isEmpty();
        Script.Result result = script(audit.directory(), "--head=" + head());
        assertThat(result.exit()).isEqualTo(1);
        assertFault(
                last.getFileName() + ":end",
                "the log may have been truncated: it ends at line " + (lineCount - 1) + ", but --head refers to line "
                        + lineCount,
                result.output());
        Files.delete(last);
        assertFault(
                "",
                "no audit log files found (audit-000001.jsonl or later)",
                AuditVerification.of(copy, head()).fault());
    }

    @Test
    void anIncompleteLastLine_isDetected() throws Exception {
        Path last = audit.files().get(audit.files().size() - 1);
        Files.writeString(last, "{\"seq\":", StandardOpenOption.APPEND);
        assertFault(last.getFileName() + ":" + Files.readAllLines(last).size(), "the line is incomplete");
    }

    @Test
    void aMissingFirstOrMiddleFile_isDetected() throws Exception {
        Path moved = dir.resolve("aside");
        Path second = file(2);
        String third = name(3);
        Files.move(second, moved);
        assertFault(third + ":1", "does not follow line");
        Files.move(moved, second);
        String first = name(1);
        Files.delete(file(1));
        assertFault(first, "the file is missing, but its deletion was not logged");
    }

    @Test
    void theLogVerifies_whileTheGatewayRunsAndDeletesOldLines() throws Exception {
        Path runningDir = dir.resolve("running");
        try (InProcessGateway gateway = InProcessGateway.start(
                runningDir,
                "--audit-file-size",
                "4KiB",
                "--audit-max-size",
                "16KiB",
                "--quota-node-write-rate",
                "1000")) {
            AuditLines running = new AuditLines(gateway.dataDir());
            register(gateway, 3);
            String early = awaitIntact(gateway).head();
            while (running.of("record-cut").isEmpty()) {
                register(gateway, 60);
            }
            awaitIntact(gateway);
            await().ignoreExceptionsInstanceOf(NoSuchFileException.class).untilAsserted(() -> assertThat(
                            AuditVerification.of(gateway.dataDir(), early).fault())
                    .contains("is no longer retained, so it cannot be compared with --head"));
        }
    }

    /**
     * Verifies the audit log of a running gateway, and retries until the verification succeeds. As with
     * {@code audit-verify}, an attempt can fail while the gateway is writing a line or moving a file.
     */
    private static AuditVerification awaitIntact(InProcessGateway gateway) {
        return await().ignoreExceptionsInstanceOf(NoSuchFileException.class)
                .until(() -> AuditVerification.of(gateway.dataDir()), result -> result.fault()
                        .isEmpty());
    }

    @Test
    void invalidArguments_areReported() throws Exception {
        assertThat(script(audit.directory(), "--head", "17:abc")).satisfies(result -> {
            assertThat(result.exit()).isEqualTo(2);
            assertThat(result.output()).contains("17:abc is not a valid value for --head (expected: a line");
        });
        assertThat(script(dir.resolve("nowhere"))).satisfies(result -> {
            assertThat(result.exit()).isEqualTo(2);
            assertThat(result.output()).startsWith("audit-verify: ");
            assertThat(result.output()).contains("is not a directory");
        });
        assertThat(script().exit()).isEqualTo(2);
        assertThat(script("--nonsense", audit.directory()).output()).contains("unknown option --nonsense");
        assertThat(script("--help").exit()).isZero();
    }
}
