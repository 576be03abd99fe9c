package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadListener;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.TestReloader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateReloaderTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String YAML = """
            tls-certificate: cert.pem
            tls-key-file: key.pem
            trust-domain: example.org
            namespaces: {}
            """;

    @TempDir
    private Path dir;

    private final TestClock clock = new TestClock(NOW);
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private final List<String> installed = new ArrayList<>();
    private boolean isInvalid;

    private TestReloader reloader;

    @BeforeEach
    void start() throws IOException {
        for (String name : List.of("cert.pem", "key.pem", "next.pem")) {
            Files.writeString(dir.resolve(name), "first");
        }
        ConfigSource source = writeConfig(YAML);
        GatewayConfig config = source.read();
        ReloadReports reports = new ReloadReports(alarms, new ReloadListener() {
            @Override
            public void applied(Alarm.Subject subject, Map<String, String> hashes) {}

            @Override
            public void refused(Alarm.Subject subject, String reason) {}
        });
        reloader = new TestReloader(
                source,
                reports,
                new CertificateReloader(
                        config, FileWatch.loaded(CertificateReloader.files(config)), this::install, reports));
        reloader.check();
        assertThat(installed).as("unchanged files are not reloaded").isEmpty();
    }

    @AfterEach
    void stop() {
        reloader.close();
    }

    private ConfigSource writeConfig(String yaml) throws IOException {
        return new ConfigSource(Files.writeString(dir.resolve("gateway.yaml"), yaml), Map.of());
    }

    private void install(Path certificate, Path key) throws IOException {
        if (isInvalid) {
            throw new IOException("server certificate: " + certificate + " expired");
        }
        installed.add(certificate.getFileName() + " " + key.getFileName());
    }

    @Test
    void aChangedCertificateAndKey_areInstalledOnce() throws IOException {
        Files.writeString(dir.resolve("cert.pem"), "other");
        Files.writeString(dir.resolve("key.pem"), "other");
        reloader.check();
        assertThat(installed).containsExactly("cert.pem key.pem");
    }

    @Test
    void i3_anInvalidCertificate_raisesAnAlarm() throws IOException {
        isInvalid = true;
        Files.writeString(dir.resolve("cert.pem"), "other");
        reloader.check();
        assertThat(alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Subject.of(AlarmType.CERTIFICATE));
            assertThat(alarm.remedy()).endsWith("cert.pem expired");
        });
    }

    @Test
    void aChangedCertificatePath_isLoadedAndWatched() throws IOException {
        writeConfig(YAML.replace("cert.pem", "next.pem"));
        reloader.check();
        reloader.check();
        assertThat(installed).containsExactly("next.pem key.pem");
        Files.writeString(dir.resolve("next.pem"), "other");
        reloader.check();
        assertThat(installed).hasSize(2);
    }
}
