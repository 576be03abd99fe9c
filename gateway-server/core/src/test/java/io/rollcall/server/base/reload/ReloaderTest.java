package io.rollcall.server.base.reload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.base.system.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloaderTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final String YAML = """
            tls-certificate: cert.pem
            tls-key-file: key.pem
            trust-domain: example.org
            namespaces:
              alpha: {trust-bundle: alpha.pem, jwks: alpha.json, issuer: me}
            """;

    @TempDir
    private Path dir;

    private final TestClock clock = new TestClock(NOW);
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private final TestReloader.RecordingListener listener = new TestReloader.RecordingListener();
    private final ReloadReports reports = new ReloadReports(alarms, listener);
    private final List<String> calls = new ArrayList<>();
    private Path file;
    private FakeComponent alpha;
    private FakeComponent beta;
    private TestReloader reloader;

    /** A fake component that watches one file, records the calls it receives, and can be made to fail. */
    private final class FakeComponent implements Reloadable {
        private final NamespaceName name;
        private final WatchedFiles files;
        private @Nullable RuntimeException loadFailure;
        private boolean needsRetry;
        private @Nullable RuntimeException failure;
        private int expiryChecks;

        FakeComponent(NamespaceName name) {
            this.name = name;
            this.files = new WatchedFiles(
                    FileWatch.loaded(List.of(dir.resolve(name + ".pem"))),
                    reports,
                    Subject.of(AlarmType.TRUST_POLICY, name),
                    () -> new WatchedFiles.AlarmText("the file cannot be used", "the previous file remains active"),
                    this::load);
        }

        private Outcome load() {
            if (loadFailure != null) {
                throw loadFailure;
            }
            if (needsRetry) {
                return Outcome.RETRY;
            }
            calls.add("load " + name);
            return Outcome.APPLIED;
        }

        @Override
        public void configure(GatewayConfig changed) {
            calls.add("configure " + name + " for " + changed.get(Setting.AUDIENCE));
            if (failure != null) {
                throw failure;
            }
        }

        @Override
        public List<WatchedFiles> files() {
            return List.of(files);
        }

        @Override
        public void fetch() {
            calls.add("fetch " + name);
        }

        @Override
        public void checkExpiry() {
            expiryChecks++;
            if (failure != null) {
                throw failure;
            }
        }
    }

    @BeforeEach
    void start() throws IOException {
        file = dir.resolve("gateway.yaml");
        write("alpha", "first");
        write("beta", "first");
        ConfigSource source = writeConfig(YAML);
        alpha = new FakeComponent(ALPHA);
        beta = new FakeComponent(BETA);
        reloader = new TestReloader(source, reports, alpha, beta);
        check();
        assertThat(drainCalls()).as("nothing has changed").isEmpty();
        listener.events.clear();
    }

    @AfterEach
    void stop() {
        reloader.close();
    }

    private ConfigSource writeConfig(String yaml) throws IOException {
        Files.writeString(file, yaml);
        return new ConfigSource(file, Map.of());
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(dir.resolve(name + ".pem"), content);
    }

    private void check() {
        reloader.check();
    }

    private List<String> drainCalls() {
        List<String> all = List.copyOf(calls);
        calls.clear();
        return all;
    }

    @Test
    void onlyChangedFiles_areReloaded() throws IOException {
        write("alpha", "other");
        check();
        assertThat(drainCalls()).containsExactly("load alpha");
        assertThat(listener.events).containsExactly("TRUST_POLICY applied");
    }

    @Test
    void i3_invalidFiles_raiseAnAlarm_untilTheyLoad() throws IOException {
        alpha.loadFailure = new IllegalArgumentException("alpha.pem is damaged");
        write("alpha", "other");
        check();
        assertThat(drainCalls()).isEmpty();
        assertThat(alarms.forNamespace(Optional.of(ALPHA))).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Subject.of(AlarmType.TRUST_POLICY, ALPHA));
            assertThat(alarm.remedy()).isEqualTo("alpha.pem is damaged");
            assertThat(alarm.since()).isEqualTo(NOW);
        });

        clock.advance(Duration.ofMinutes(1));
        check();
        assertThat(alarms.all())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.since()).isEqualTo(NOW));
        assertThat(listener.events)
                .as("the failure is reported only once")
                .containsExactly("TRUST_POLICY refused: alpha.pem is damaged");

        // Let the next load succeed without changing the file, to verify that a failed reload is retried.
        alpha.loadFailure = null;
        check();
        assertThat(listener.events).hasSize(2).last().isEqualTo("TRUST_POLICY applied");
        assertThat(drainCalls()).containsExactly("load alpha");
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void invalidFilesAtStartup_raiseAnAlarm_andAreRetriedAtEachCheck() {
        alpha.loadFailure = new IllegalArgumentException("alpha.pem is damaged");
        alpha.files.loadInitially();
        beta.files.loadInitially();
        assertThat(drainCalls()).containsExactly("load beta");
        assertThat(alarms.all()).extracting(Alarm::remedy).containsExactly("alpha.pem is damaged");
        assertThat(listener.events)
                .as("a successful initial load is not reported")
                .containsExactly("TRUST_POLICY refused: alpha.pem is damaged");

        alpha.loadFailure = null;
        check();
        assertThat(drainCalls()).containsExactly("load alpha");
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void aFatalError_preventsStartup_butOnlyRaisesAnAlarmOnReload() throws IOException {
        alpha.loadFailure = new StartRefusedException("alpha.pem is a development CA");
        assertThatThrownBy(alpha.files::loadInitially).isSameAs(alpha.loadFailure);
        assertThat(alarms.all()).isEmpty();

        write("alpha", "other");
        check();
        assertThat(alarms.all()).extracting(Alarm::remedy).containsExactly("alpha.pem is a development CA");
    }

    @Test
    void i3_anInvalidConfiguration_changesNothing() throws IOException {
        writeConfig(YAML.replace("trust-domain", "trust-domian"));
        check();
        assertThat(drainCalls()).isEmpty();
        assertThat(alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo(Subject.of(AlarmType.CONFIGURATION));
            assertThat(alarm.remedy()).contains("did you mean 'trust-domain'?");
        });

        Files.delete(file);
        check();
        assertThat(drainCalls()).isEmpty();
        assertThat(alarms.all())
                .extracting(Alarm::remedy)
                .singleElement()
                .asString()
                .contains("cannot be read");

        writeConfig(YAML);
        check();
        assertThat(alarms.all()).isEmpty();
        assertThat(drainCalls())
                .as("the restored file matches the active configuration")
                .isEmpty();
    }

    @Test
    void aChangedConfiguration_isAppliedToEachComponentInOrder() throws IOException {
        writeConfig("audience: other\n" + YAML);
        check();
        assertThat(drainCalls()).containsExactly("configure alpha for other", "configure beta for other");
        check();
        assertThat(drainCalls()).isEmpty();
    }

    @Test
    void aComponentThatFailsToConfigure_raisesAnAlarm_andAllAreRetried() throws IOException {
        beta.failure = new IllegalStateException("injected failure");
        writeConfig("audience: other\n" + YAML);
        check();
        assertThat(drainCalls()).containsExactly("configure alpha for other", "configure beta for other");
        assertThat(alarms.all()).extracting(Alarm::subject).containsExactly(Subject.of(AlarmType.CONFIGURATION));

        beta.failure = null;
        check();
        assertThat(drainCalls()).containsExactly("configure alpha for other", "configure beta for other");
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void aDeferredReload_isRetriedWithoutAnAlarm() throws IOException {
        alpha.needsRetry = true;
        write("alpha", "other");
        check();
        assertThat(alarms.all()).isEmpty();
        alpha.needsRetry = false;
        check();
        assertThat(drainCalls()).containsExactly("load alpha");
    }

    @Test
    void sighup_reloadsAllFiles_evenIfUnchanged() {
        reloader.hangUp();
        assertThat(drainCalls()).containsExactly("fetch alpha", "fetch beta", "load alpha", "load beta");
        assertThat(listener.events)
                .containsExactly("CONFIGURATION applied", "TRUST_POLICY applied", "TRUST_POLICY applied");
    }

    @Test
    void expiry_isCheckedEveryTime_evenIfAnotherComponentFails() throws IOException {
        int before = beta.expiryChecks;
        alpha.failure = new IllegalStateException("injected failure");
        check();
        assertThat(beta.expiryChecks).isEqualTo(before + 2);
    }

    @Test
    void anUnexpectedFailure_doesNotPreventOtherComponentsFromReloading() throws IOException {
        alpha.loadFailure = new IllegalStateException("injected failure");
        write("alpha", "other");
        write("beta", "other");
        check();
        assertThat(drainCalls()).containsExactly("load beta");
        assertThat(alarms.all())
                .extracting(Alarm::remedy)
                .singleElement()
                .asString()
                .contains("journalctl -u rollcall-gateway");
    }
}
