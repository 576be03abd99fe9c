package io.rollcall.server.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that parsing an arbitrary configuration file yields either a valid configuration or a list of errors. A
 * normal test run only replays the saved fuzzing inputs. Set {@code JAZZER_FUZZ=1} to generate new inputs.
 */
@Tag("fuzz")
class ConfigFuzzTest {
    @TempDir
    private static Path dir;

    @FuzzTest(maxDuration = "1m")
    void configurations(FuzzedDataProvider data) throws IOException {
        Path file = Files.writeString(dir.resolve("gateway.yaml"), data.consumeRemainingAsAsciiString());
        try {
            GatewayConfig config = ConfigReader.read(file, Map.of());
            assertThat(TestQuotas.settingsIn(config)).hasSameSizeAs(config.namespaces());
            assertThat(config.get(Setting.NODE_TIMEOUT)).isGreaterThan(config.get(Setting.HEARTBEAT_INTERVAL));
        } catch (ConfigException invalid) {
            assertThat(invalid.getMessage()).isNotBlank();
        }
    }

    @FuzzTest(maxDuration = "1m")
    void durations(FuzzedDataProvider data) {
        String text = data.consumeRemainingAsString();
        try {
            assertThat(Durations.parse(Durations.format(Durations.parse(text)))).isEqualTo(Durations.parse(text));
        } catch (IllegalArgumentException invalid) {
            assertThat(invalid.getMessage()).isNotBlank();
        }
    }
}
