package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.app.command.CommandResult;
import io.rollcall.systemtests.harness.GatewayBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts a gateway that {@code rollcall-gateway init} has configured on data directories that have no store. */
class LostStoreIT {
    @TempDir
    private Path dir;

    private Path config;
    private Path data;

    @BeforeEach
    void install() {
        config = dir.resolve("config");
        data = dir.resolve("data");
        init();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "empty", "lost+found"})
    void d3_aDataDirectoryWithoutItsStore_isRefused_untilTheDiskReturns(String state) throws IOException {
        start();
        Path disk = Files.move(data, dir.resolve("disk"));
        if (!state.equals("missing")) {
            Files.createDirectories(state.equals("empty") ? data : data.resolve(state));
        }

        assertRefused();
        assertThat(init().out()).contains("is unchanged");
        assertRefused();

        delete(data);
        Files.move(disk, data);
        start();
    }

    @Test
    @Tag("e2e")
    void d3_aDiskThatIsMountedAfterInit_leavesNoPermissionInTheDirectoryThatItHides() throws IOException {
        Path hidden = Files.move(Files.createDirectories(data), dir.resolve("hidden"));
        start();

        delete(data);
        Files.move(hidden, data);

        assertRefused();
    }

    @Test
    @Tag("e2e")
    void d3_theFirstStart_mayUseAnotherDataDirectory_butNoLaterOne() throws IOException {
        start("--data-dir=" + dir.resolve("other"));

        assertRefused();
        start("--data-dir=" + dir.resolve("other"));
    }

    @Test
    @Tag("e2e")
    void d3_aFirstStartThatCrashes_canBeRepeated() throws IOException {
        // A start fails while it builds the database if it cannot remove this path.
        Path obstacle = Files.createDirectories(data.resolve("registry.db.create-journal/obstacle"));
        assertThatIOException().isThrownBy(this::start).withMessageContaining("registry.db.create");
        delete(obstacle.getParent());

        start();

        delete(data);
        assertRefused();
    }

    @Test
    @Tag("e2e")
    void d3_anEmptyStore_isCreatedOnRequest_butOnlyOnce() throws IOException {
        start();
        delete(data);
        assertRefused();

        Files.createFile(data.resolve("registry.db.create"));
        assertThat(run("check-config").exit()).isZero();
        start();

        delete(data);
        assertRefused();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("e2e")
    void d3_aNewHost_needsARestore_wheneverTheConfigurationWasSaved(boolean isSavedFirst) throws IOException {
        Path backup = dir.resolve("backup.zip");
        Path saved = dir.resolve("saved");
        if (isSavedFirst) {
            copy(config, saved);
        }
        start();
        if (!isSavedFirst) {
            copy(config, saved);
        }
        assertThat(run("backup", backup).exit()).isZero();
        Files.move(config, dir.resolve("lost"));
        delete(data);

        copy(saved, config);
        init();
        assertRefused();

        assertThat(CommandResult.run("restore", "--data-dir", dir.resolve("drill"), backup)
                        .exit())
                .isZero();
        assertRefused();
        assertThat(run("restore", backup).exit()).isZero();
        start();
    }

    @Test
    @Tag("e2e")
    void d3_otherCommands_createNoStore_andCheckConfigPredictsTheRefusal() throws IOException {
        assertThat(run("check-config").exit()).isZero();
        assertThat(data).doesNotExist();
        start();
        assertThat(run("check-config").exit()).isZero();
        delete(data);

        CommandResult check = run("check-config");
        assertThat(check.exit()).isEqualTo(1);
        assertThat(check.out()).contains("registry.db is missing", "rollcall-gateway restore");
        assertThat(run("backup", dir.resolve("backup.zip")).err()).contains("registry.db does not exist");
        assertThat(data).doesNotExist();
        assertRefused();
        for (String command : List.of("reset-admin-password", "reset-admin-token")) {
            assertThat(run(command).exit()).as(command).isZero();
            assertRefused();
        }
    }

    @Test
    @Tag("e2e")
    void d3_aGatewayOnEtcd_needsNoLocalStore_untilItMovesToSqlite() throws IOException {
        // The test's etcd has no TLS.
        Files.writeString(config.resolve("gateway.yaml"), "dev: true\n", StandardOpenOption.APPEND);
        for (int start = 0; start < 2; start++) {
            gateway().onEtcd().options("--peer-port=0").start().close();
            delete(data);
        }

        assertRefused();
    }

    @Test
    @Tag("e2e")
    void d3_anEarlierConfiguration_getsTheFileAtItsNextStart() throws IOException {
        start();
        Files.delete(config.resolve("expect-store"));

        start();

        assertThat(config.resolve("expect-store")).isEmptyFile();
        delete(data);
        assertRefused();
    }

    @Test
    @Tag("e2e")
    void d3_aConfigurationWithoutTheFile_getsItOnlyOnceAStoreIsOpen() throws IOException {
        Files.delete(config.resolve("expect-store"));
        assertThat(run("check-config").exit()).isZero();
        Path obstacle = Files.createDirectories(data.resolve("registry.db.create-journal/obstacle"));
        assertThatIOException().isThrownBy(this::start).withMessageContaining("registry.db.create");
        assertThat(config.resolve("expect-store")).doesNotExist();
        delete(obstacle.getParent());

        start("--data-dir=" + dir.resolve("other"));

        delete(data);
        assertRefused();
        Files.createFile(data.resolve("registry.db.create"));
        start();
    }

    @Test
    @Tag("e2e")
    void d3_aDevelopmentConfiguration_acceptsAnEmptyDirectory_untilItGetsTheFile() throws IOException {
        Files.writeString(config.resolve("gateway.yaml"), "dev: true\n", StandardOpenOption.APPEND);
        Files.delete(config.resolve("expect-store"));
        start();
        delete(data);
        start();

        Files.createFile(config.resolve("expect-store"));
        start();
        delete(data);
        assertRefused();
    }

    private CommandResult init() {
        CommandResult result = CommandResult.run("init", "--dns-name=localhost", "--dir", config, "--data-dir", data);
        assertThat(result.exit()).as(result.err()).isZero();
        return result;
    }

    private CommandResult run(String command, Path... files) {
        Stream<String> first = Stream.of(command, "--config=" + config.resolve("gateway.yaml"));
        return CommandResult.run(Stream.concat(first, Stream.of(files)).toArray());
    }

    private GatewayBuilder gateway() {
        return GatewayBuilder.in(dir).certs(DevCerts.in(config)).options("--host=localhost", "--enroll-port=0");
    }

    private void start(String... options) throws IOException {
        gateway().options(options).start().close();
    }

    private void assertRefused() {
        assertThatIOException()
                .isThrownBy(this::start)
                .withMessageContainingAll(
                        "registry.db is missing, but the configuration expects a store",
                        "disk is mounted",
                        "'rollcall-gateway restore'",
                        "create an empty file named registry.db.create");
        assertThat(data).isDirectoryNotContaining("glob:**/registry.db*");
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        for (Path file : MoreFiles.listFiles(from)) {
            Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    private static void delete(Path directory) throws IOException {
        MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
}
