package io.rollcall.server.app.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.PublicAddress;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the configuration of a development gateway. {@code DevGatewayIT} runs one. */
class DevGatewayTest {
    @TempDir
    private static Path dir;

    private static ConfigSource prepare(Path directory, Map<String, String> options) throws IOException {
        return new DevGateway(directory, Clock.systemUTC(), new SecureRandom()).prepare(options);
    }

    private static String policyAndTimeoutsOfAlpha(GatewayConfig config) {
        Settings alpha = config.ownSettings().get(new NamespaceName("alpha")).over(config.settings());
        return alpha.get(Setting.BOOTSTRAP_POLICY) + " "
                + alpha.get(Setting.HEARTBEAT_INTERVAL).toSeconds() + " "
                + alpha.get(Setting.NODE_TIMEOUT).toSeconds();
    }

    @ParameterizedTest
    @CsvSource({
        "log-level,          info, when-empty 5 30",
        "heartbeat-interval, 60,   when-empty 60 360",
        "node-timeout,       90s,  when-empty 5 90",
        "bootstrap-policy,   once, once 5 30"
    })
    void theNamespaces_startAgainWhenEmpty_andHaveShortTimeouts(String option, String value, String expected)
            throws IOException {
        assertThat(policyAndTimeoutsOfAlpha(prepare(dir, Map.of(option, value)).read()))
                .isEqualTo(expected);
    }

    @Test
    void t1_legacyStubs_andTheGeneratedFileAlone_keepTheLongTimeouts() throws IOException {
        ConfigSource source = prepare(dir, Map.of());

        assertThat(source.read().get(Setting.NODE_TIMEOUT)).hasSeconds(300);
        assertThat(policyAndTimeoutsOfAlpha(new ConfigSource(source.file(), Map.of()).read()))
                .isEqualTo("once 30 300");
    }

    @Test
    void allFiles_areInTheDirectory_andTheGatewayListensOnLoopback() throws IOException {
        GatewayConfig config = prepare(dir, Map.of()).read();

        assertThat(config.get(Setting.HOST)).isEqualTo("localhost");
        assertThat(config.get(Setting.DATA_DIR)).startsWithRaw(dir);
        assertThat(config.secretFiles()).isNotEmpty().allMatch(file -> file.startsWith(dir));
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0, localhost", "::, localhost", "[::], localhost", "10.0.0.7, 10.0.0.7", "fd00::7, fd00::7"})
    void nodes_receiveAnAddressAtWhichTheGatewayListens(String host, String expected) throws IOException {
        assertThat(prepare(dir, Map.of("host", host)).read().get(Setting.PUBLIC_ADDRESSES))
                .extracting(PublicAddress::host)
                .containsExactly(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway.yaml", "admin.json"})
    void aDirectoryWithOtherCredentials_isRefused_andUnchanged(String name, @TempDir Path other) throws IOException {
        Path file = Files.writeString(other.resolve(name), "production");

        assertThatThrownBy(() -> prepare(other, Map.of()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not development credentials (" + name);
        assertThat(other.toFile().list()).containsExactly(name);
        assertThat(file).hasContent("production");
    }
}
