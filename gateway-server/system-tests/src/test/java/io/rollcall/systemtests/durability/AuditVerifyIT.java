package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Script;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the verification of a real gateway's audit log, both intact and after tampering. To check output and exit
 * codes, some tests run {@code rollcall-gateway audit verify}. The other tests call the verifier directly.
 * {@code ChainVerifierTest} covers more kinds of tampering.
 */
@Tag("e2e")
class AuditVerifyIT {
    private static final Pattern HEAD = Pattern.compile("audit log: .*head (\\d+:[0-9a-f]{64})");

    /** Holds the original audit log, and a copy for each test to tamper with. */
    @TempDir
    private static Path dir;

    /**
     * The heads of the gateway's audit log, oldest first. A head is the number and hash of a
     * checkpoint. The last head was printed at shutdown.
     */
    private static List<String> heads;

    private static long incarnation;

    private Path copy;
    private AuditLines audit;

    @BeforeAll
    static void write() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--quota-node-write-rate=1000")) {
            String first = AuditVerification.of(gateway.dataDir()).head();
            register(gateway, 20);
            gateway.shutDown();
            List<String> logged = await().until(() -> loggedHeads(gateway), found -> !found.isEmpty());
            assertThat(logged).singleElement().asString().startsWith("2:");
            heads = List.of(first, logged.getFirst());
        }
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
        Crashes.copyStore(dir.resolve("data"), copy);
        Files.copy(dir.resolve("data/audit.head"), copy.resolve("audit.head"));
        audit = new AuditLines(copy);
    }

    private static String head() {
        return heads.getLast();
    }

    private void assertFault(String message) throws IOException {
        assertThat(AuditVerification.of(copy).fault()).contains(message);
    }

    private static Script.Result script(Object... arguments) throws IOException, InterruptedException {
        return Script.run("rollcall-gateway audit verify", arguments);
    }

    @Test
    void anIntactLog_verifies_withAndWithoutAHead() throws Exception {
        assertThat(Script.output("rollcall-gateway audit verify", copy))
                .contains("Verified " + copy + ": " + audit.all().size() + " records, head " + head())
                .contains(
                        "Chain alpha starts at record 1 (",
                        "Chain _gateway starts at record 1 (",
                        "Audit log OK. To detect truncation too, pass --head with the latest 'audit log: head'"
                                + " value in the gateway's log.");
        assertThat(Script.output(
                        "rollcall-gateway audit verify", copy.resolve("registry.db"), "--head=" + heads.getFirst()))
                .doesNotContain("pass --head");
        for (String earlier : heads) {
            assertThat(AuditVerification.of(copy, earlier).fault()).isEmpty();
        }
    }

    @Test
    void anEditedRecord_isDetected() throws Exception {
        audit.tamper("UPDATE audit_record SET text = replace(text, '10.0.0.1', '10.0.0.2') WHERE " + alpha("= 9"));
        Script.Result result = script(copy);
        assertThat(result.output())
                .startsWith("Audit log verification failed: " + copy)
                .contains("record 9 of chain alpha", "its hash does not match its content");
        assertThat(result.exit()).isEqualTo(1);
    }

    /** Returns an SQL condition that selects records of the namespace alpha by their sequence number. */
    private static String alpha(String seq) {
        return "chain = 'alpha' AND seq " + seq;
    }

    @Test
    void aDeletedRecord_isDetected() throws Exception {
        audit.tamper("DELETE FROM audit_record WHERE " + alpha("= 9"));
        assertFault("chain alpha lacks the records 9 to 9, and their deletion was not recorded");
    }

    @Test
    void reorderedRecords_areDetected() throws Exception {
        audit.tamper("UPDATE audit_record SET id = 1000 WHERE " + alpha("= 9"));
        assertFault("is out of order");
    }

    @Test
    void truncation_isDetectedWithASavedHead() throws Exception {
        audit.tamper("DELETE FROM audit_record WHERE id >= (SELECT id FROM audit_record WHERE " + alpha("= 9") + ")");
        assertThat(AuditVerification.of(copy).fault())
                .as("without a head, a truncated log still verifies")
                .isEmpty();
        Script.Result result = script(copy, "--head=" + head());
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.output())
                .contains(
                        "the log may have been truncated: its last checkpoint is 1, but --head refers to checkpoint 2");
        audit.tamper("DELETE FROM audit_record");
        assertThat(AuditVerification.of(copy, head()).fault()).contains("the log may have been truncated");
    }

    @Test
    void anIncompleteRecord_isDetected() throws Exception {
        audit.tamper("UPDATE audit_record SET text = substr(text, 1, 20) WHERE " + alpha("= 9"));
        assertFault("is not a valid audit record");
    }

    @Test
    void missingFirstRecords_orAMissingChain_areDetected() throws Exception {
        audit.tamper("DELETE FROM audit_record WHERE " + alpha("<= 5"));
        assertFault("chain alpha lacks the records 1 to 5, and their deletion was not recorded");
        audit.tamper("DELETE FROM audit_record WHERE chain = 'alpha'", "DELETE FROM audit_chain WHERE name = 'alpha'");
        assertFault("chain alpha lacks the records 1 to ");
    }

    @Test
    void theLogVerifies_whileTheGatewayRunsAndDeletesOldRecords() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(
                dir.resolve("running"),
                "--audit-max-size=64KiB",
                "--quota-node-write-rate=1000",
                "--quota-write-rate=1000")) {
            AuditLines running = new AuditLines(gateway.dataDir());
            String early = AuditVerification.of(gateway.dataDir()).head();
            do {
                register(gateway, 60);
                assertThat(AuditVerification.of(gateway.dataDir()).fault()).isEmpty();
            } while (running.of("records-deleted").isEmpty());
            assertThat(AuditVerification.of(gateway.dataDir(), early).fault())
                    .as("retention keeps the latest checkpoint")
                    .isEmpty();
        }
    }

    @Test
    void invalidArguments_areReported() throws Exception {
        assertThat(script(copy, "--head", "17:abc")).satisfies(result -> {
            assertThat(result.exit()).isEqualTo(2);
            assertThat(result.output()).contains("17:abc is not a valid value for --head (expected: a number");
        });
        assertThat(script(dir.resolve("nowhere"))).satisfies(result -> {
            assertThat(result.exit()).isEqualTo(2);
            assertThat(result.output()).startsWith("rollcall-gateway audit verify: ");
            assertThat(result.output()).contains("does not exist");
        });
        assertThat(script().exit()).isEqualTo(2);
        assertThat(script("--nonsense", copy).output()).contains("--nonsense: unknown option");
        assertThat(script("--help").exit()).isZero();
    }
}
