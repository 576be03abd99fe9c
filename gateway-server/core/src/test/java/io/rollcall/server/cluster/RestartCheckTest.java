package io.rollcall.server.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.reload.RestartCheck;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a reload refuses the restart-only settings that would prevent the next start. */
class RestartCheckTest {
    @TempDir
    private static Path dir;

    private static DevCerts certs;

    @BeforeAll
    static void issueCertificates() {
        certs = DevCerts.in(dir);
        certs.issue(NodeRange.of("alpha", 1, 1));
    }

    private static GatewayConfig config(Map<String, String> changes) {
        Map<String, String> options = new HashMap<>(Map.of(
                "store",
                "etcd",
                "etcd-endpoints",
                "localhost:2379",
                "etcd-ca",
                dir.resolve("gateway/ca.pem").toString(),
                "peer-port",
                "0"));
        options.putAll(changes);
        return ConfigReader.read(TestSettings.withoutNamespaces(certs.configuration()), options);
    }

    private static void reload(String setting, String value) {
        new RestartCheck(
                        config(Map.of()),
                        (changed, problems) -> Cluster.checkCredentials(changed, Clock.systemUTC(), problems))
                .configure(config(Map.of(setting, value)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"peer-ca", "peer-crl", "peer-certificate", "peer-key-file", "etcd-ca", "etcd-login-file"})
    void i3_aMissingFile_isRefused(String setting) {
        assertThatThrownBy(() -> reload(setting, dir.resolve("missing").toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        setting.endsWith("-file")
                                ? setting
                                : dir.resolve("missing").toString(),
                        "cannot be read");
    }

    @Test
    void i3_leavingDevelopmentMode_isRefused_whileThePeerCaIsADevelopmentCa() {
        assertThatThrownBy(() -> reload("dev", "false")).hasMessageContainingAll("peer-ca", "is a development CA");
    }

    @Test
    void aValidChange_isAccepted() {
        assertThatCode(() -> reload("peer-port", "8091")).doesNotThrowAnyException();
    }
}
