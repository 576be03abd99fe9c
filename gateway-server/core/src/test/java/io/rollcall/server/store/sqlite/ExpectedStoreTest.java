package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests when a gateway creates {@code expect-store}. {@code LostStoreIT} tests the file's effect. */
class ExpectedStoreTest {
    private static final Settings PRODUCTION =
            TestSettings.DEFAULTS.with(Setting.STORE, "sqlite").with(Setting.DEV, false);

    private final Logger logger = (Logger) LoggerFactory.getLogger(ExpectedStore.class);
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

    @TempDir
    private Path dir;

    @BeforeEach
    void captureLog() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(appender);
    }

    @Test
    void d3_onlyAGatewayOnSqliteWithoutDev_createsTheFile() throws IOException {
        create(PRODUCTION.with(Setting.DEV, true), Optional.of(dir));
        create(PRODUCTION.with(Setting.STORE, "etcd"), Optional.of(dir));
        create(PRODUCTION.with(Setting.STORE, "memory"), Optional.of(dir));
        assertThat(dir).isEmptyDirectory();

        create(PRODUCTION, Optional.of(dir));
        create(PRODUCTION, Optional.of(dir));
        assertThat(dir.resolve("expect-store")).isEmptyFile();
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aDanglingLink_countsAsTheFile_andIsNotFollowed() throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("expect-store"), dir.resolve("target"));

        create(PRODUCTION, Optional.of(dir));

        assertThat(link).isSymbolicLink();
        assertThat(dir.resolve("target")).doesNotExist();
        assertThat(warnings()).isEmpty();
    }

    /** Root may write to any directory, so this test uses one that does not exist. */
    @Test
    void d3_aFileThatCannotBeCreated_causesAWarning_withAdviceForHostsAndForHelm() throws IOException {
        create(PRODUCTION, Optional.of(dir.resolve("gone")));

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("cannot create " + dir.resolve("gone/expect-store"), "Add an empty file", "helm upgrade");
    }

    @Test
    void d3_aGatewayWithoutAConfigurationFile_warns() throws IOException {
        create(PRODUCTION, Optional.empty());
        create(PRODUCTION, Optional.of(Path.of("/dev/fd")));

        assertThat(warnings())
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).contains("no configuration file", "--config"));
    }

    private static void create(Settings settings, Optional<Path> directory) throws IOException {
        Cluster.expectStore(new GatewayConfig(settings, List.of(), Map.of(), NamespaceSettings.NONE, directory));
    }

    private List<String> warnings() {
        return appender.list.stream()
                .filter(event -> event.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }
}
