package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.rollcall.protocol.FieldRules;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.registry.NodeDetails;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/**
 * Fuzzes the validation of node details and page tokens. Every input must be either refused with {@code BAD_FIELD} or
 * accepted with its values intact. A normal test run replays only the checked-in inputs. Set {@code JAZZER_FUZZ=1} to
 * generate new inputs.
 */
@Tag("fuzz")
class RegistryFuzzTest {
    @FuzzTest(maxDuration = "1m")
    void nodeDetails(FuzzedDataProvider data) {
        String host = data.consumeString(300);
        int port = data.consumeInt();
        List<String> capabilities = new ArrayList<>();
        Map<String, String> metadata = new LinkedHashMap<>();
        while (data.remainingBytes() > 0) {
            if (data.consumeBoolean()) {
                capabilities.add(data.consumeString(200));
            } else {
                metadata.put(data.consumeString(200), data.consumeString(1_200));
            }
        }
        try {
            NodeDetails details = NodeFields.details(host, port, capabilities, metadata, "");
            assertThat(details).isEqualTo(new NodeDetails(details.host(), port, capabilities, metadata));
            assertThat(NodeFields.details(details.host(), port, capabilities, metadata, ""))
                    .isEqualTo(details);
            assertThat(details.metadataBytes()).isLessThanOrEqualTo(FieldRules.MAX_METADATA_BYTES);
            assertThat(port).isBetween(1, 65_535);
            assertThat(details.host()).doesNotContainAnyWhitespaces().doesNotContain("/", "<", "'", "\"", "[", "]");
            assertThat(details.toString().codePoints())
                    .noneMatch(codePoint ->
                            Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.FORMAT);
        } catch (RefusedException refused) {
            assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD);
            assertThat(refused.getMessage()).matches("[a-z_ ]+: .*\\(expected: .*\\)");
        }
    }

    @FuzzTest(maxDuration = "1m")
    void pageTokens(FuzzedDataProvider data) {
        String text = data.consumeRemainingAsString();
        try {
            assertThat(PageToken.decode(PageToken.decode(text).encode())).isEqualTo(PageToken.decode(text));
        } catch (RefusedException refused) {
            assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD);
        }
    }
}
