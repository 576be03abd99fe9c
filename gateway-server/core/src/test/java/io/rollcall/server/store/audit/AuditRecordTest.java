package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.testing.StoredFixtures;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the record format, which third parties must be able to verify without Rollcall. */
class AuditRecordTest {

    @Test
    void theHash_coversTheLineWithoutTheHashMember_asDocumented() throws Exception {
        String line = AuditRecord.format(
                "alpha", new ChainHead(16, "ab".repeat(32)), TestLog.event("x").fields());
        String hashed = line.replaceFirst(",\"hash\":\"[0-9a-f]*\"}$", "}");
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(hashed.getBytes(StandardCharsets.US_ASCII));
        assertThat(hashed)
                .isEqualTo("{\"seq\":17,\"chain\":\"alpha\",\"time\":\"2026-01-31T12:00:00.000Z\","
                        + "\"event\":\"change\",\"word\":\"x\",\"prev\":\"" + "ab".repeat(32) + "\"}");
        assertThat(line).endsWith(",\"hash\":\"" + HexFormat.of().formatHex(digest) + "\"}");
        assertThat(AuditRecord.parse(line)).hasValueSatisfying(read -> {
            assertThat(read.isHashValid()).isTrue();
            assertThat(read.head()).isEqualTo(new ChainHead(17, AuditRecord.hashOf(line)));
            assertThat(read.prev()).isEqualTo("ab".repeat(32));
        });
    }

    @Test
    void theStoredNamesOfEventsAndCategories_matchTheFixture() {
        Stream<String> events = Stream.of(AuditEvent.Kind.values()).map(kind -> "event " + kind.logName());
        Stream<String> categories = Stream.of(AuditEvent.Category.values()).map(category -> "category " + category);

        assertThat(Stream.concat(events, categories)).hasSameElementsAs(StoredFixtures.lines("audit.txt"));
        for (String format : StoredFixtures.formats()) {
            assertThat(StoredFixtures.lines("audit.txt")).containsAll(StoredFixtures.lines(format, "audit.txt"));
        }
    }

    @Test
    void eachKindOfChain_andACheckpoint_areWrittenAsInTheFixture(@TempDir Path dataDir) throws Exception {
        try (TestLog log = TestLog.open(dataDir, new TestClock(TestLog.NOON), () -> 0)) {
            AuditTrail trail = log.audit.trail();
            trail.record(TestLog.event("a"));
            trail.record(TestLog.event("b").inAccounts());
            trail.record(TestLog.event("c").inTeam("team1"));
            trail.record(TestLog.event("d").in(new NamespaceName("alpha")));
            log.checkpoint();

            assertThat(log.texts()).isEqualTo(StoredFixtures.lines("audit-log.txt"));
        }
    }

    /** A verifier that overlooked the heads in a stored checkpoint would accept a log that has lost a whole chain. */
    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.StoredFixtures#formats")
    void aStoredCheckpoint_verifies_andRevealsAMissingChain(String format) {
        List<String> stored = StoredFixtures.lines(format, "audit-log.txt");
        List<String> withoutFirst = stored.subList(1, stored.size());

        assertThat(TestLog.verify(stored, null)).isEqualTo("ok");
        assertThat(TestLog.verify(withoutFirst, null)).startsWith("chain _gateway lacks the records 1 to 1,");
    }

    @Test
    void theStoredScopeOfTheGatewaysOwnEvents_isUnchanged() {
        assertThat(TestLog.event("x").scope()).isEqualTo("gateway");
    }

    @Test
    void hostileText_cannotEscapeItsLineOrField() throws Exception {
        String hostile = "a\n{\"seq\":1}\r\u0000\u001b[2J\u202e\"\\,\"prev\":\"\ud800é";
        // An event replaces control characters, so pass the fields directly to test the format's own escaping.
        Map<String, Object> fields = new LinkedHashMap<>(TestLog.event("x").fields());
        fields.put("word", hostile);
        String line = AuditRecord.format("alpha", ChainHead.NONE, fields);
        assertThat(line.chars()).allMatch(character -> character >= ' ' && character < 127);
        JsonNode read = new ObjectMapper().readTree(line);
        assertThat(read.get("word").asString()).isEqualTo(hostile);
        assertThat(AuditRecord.parse(line).orElseThrow().isHashValid()).isTrue();
    }

    @Test
    void anEvent_replacesControlCharacters() {
        assertThat(TestLog.event("a\u001b[2J\nb").fields().get("word"))
                .asString()
                .startsWith("a")
                .endsWith("b")
                .doesNotContain("\u001b", "\n");
    }

    @Test
    void longText_isTruncated() throws Exception {
        String line = AuditRecord.format(
                "alpha", ChainHead.NONE, TestLog.event("x".repeat(10_000)).fields());
        assertThat(line.length()).isLessThan(1_000);
    }
}
