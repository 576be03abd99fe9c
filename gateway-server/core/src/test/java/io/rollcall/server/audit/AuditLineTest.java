package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the line format, which third parties must be able to verify without Rollcall. */
class AuditLineTest {

    @Test
    void theHash_coversTheLineWithoutTheHashMember_asDocumented() throws Exception {
        String line = AuditLine.format(
                new ChainHead(16, "ab".repeat(32)), LogDirectory.event("x").fields());
        String hashed = line.replaceFirst(",\"hash\":\"[0-9a-f]*\"}\n$", "}");
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(hashed.getBytes(StandardCharsets.US_ASCII));
        assertThat(hashed)
                .isEqualTo("{\"seq\":17,\"time\":\"2026-01-31T12:00:00.000Z\",\"event\":\"change\",\"word\":\"x\","
                        + "\"prev\":\"" + "ab".repeat(32) + "\"}");
        assertThat(line).endsWith(",\"hash\":\"" + HexFormat.of().formatHex(digest) + "\"}\n");
        assertThat(AuditLine.parse(line.strip())).hasValueSatisfying(read -> {
            assertThat(read.isHashValid()).isTrue();
            assertThat(read.head()).isEqualTo(AuditLine.headOf(line));
            assertThat(read.prev()).isEqualTo("ab".repeat(32));
        });
    }

    @Test
    void hostileText_cannotEscapeItsLineOrField() throws Exception {
        String hostile = "a\n{\"seq\":1}\r\u0000\u001b[2J\u202e\"\\,\"prev\":\"\ud800é";
        // An event replaces control characters, so pass the fields directly to test the format's own escaping.
        String line = AuditLine.format(ChainHead.NONE, Map.of("word", hostile));
        assertThat(line.indexOf('\n')).isEqualTo(line.length() - 1);
        assertThat(line.strip().chars()).allMatch(character -> character >= ' ' && character < 127);
        JsonNode read = new ObjectMapper().readTree(line);
        assertThat(read.get("word").asText()).isEqualTo(hostile);
        assertThat(AuditLine.parse(line.strip()).orElseThrow().isHashValid()).isTrue();
    }

    @Test
    void anEvent_replacesControlCharacters() {
        assertThat(LogDirectory.event("a\u001b[2J\nb").fields().get("word"))
                .asString()
                .startsWith("a")
                .endsWith("b")
                .doesNotContain("\u001b", "\n");
    }

    @Test
    void longText_isTruncated() throws Exception {
        String line = AuditLine.format(
                ChainHead.NONE, LogDirectory.event("x".repeat(10_000)).fields());
        assertThat(line.length()).isLessThan(1_000);
    }
}
