package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the class-data archives that the launchers keep in the user's cache directory. */
@Tag("long")
class ClassCacheIT {
    @TempDir
    private Path dir;

    private InProcessGateway gateway;

    /** Runs the command, which must print only its result, and returns whether its classes came from an archive. */
    private boolean usesArchive(String cache) throws Exception {
        assertThat(ShellCommand.lines(
                        dir,
                        "XDG_CACHE_HOME=$PWD/$1 JAVA_OPTS=-Xlog:class+load:file=loaded::filecount=0 home/bin/rollcall node list --target \"$2\" --credentials certs/alpha/node-1",
                        cache,
                        gateway.target()))
                .singleElement()
                .asString()
                .startsWith("NODE");
        return Files.readString(dir.resolve("loaded")).contains("picocli.CommandLine source: shared objects file");
    }

    private void awaitArchives(int count) {
        await().ignoreExceptions()
                .until(() -> ShellCommand.lines(dir, "find cache -type f -name '[0-9]*'")
                                .size()
                        == count);
    }

    /** The first command creates the archive. A failed command before it must not leave an incomplete one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyAdministrativeCommand_usesTheArchive(boolean isInCheckout) throws Exception {
        Path program = isInCheckout
                ? Checkout.path("scripts/rollcall")
                : Distribution.tree().resolve("bin/rollcall");
        try (InProcessGateway started = InProcessGateway.start(dir, AdminCli.TOKEN_OPTION)) {
            String run = "mkdir -p -m 700 cache; XDG_CACHE_HOME=$PWD/cache ROLLCALL_ADMIN=$2"
                    + " JAVA_TOOL_OPTIONS=-Xlog:class+load:file=loaded::filecount=0 \"$1\" ";
            Path admin = AdminCli.at(started).adminFile();
            ShellCommand.lines(dir, run + "status unknown || true", program, admin);
            await().untilAsserted(
                            () -> assertThat(dir.resolve("cache/rollcall")).isEmptyDirectory());
            ShellCommand.lines(dir, run + "status", program, admin);
            awaitArchives(1);

            for (String command : List.of("status", "status alpha", "namespace list", "team list", "node list alpha")) {
                ShellCommand.lines(dir, run + command, program, admin);
                assertThat(dir.resolve("loaded"))
                        .as(command)
                        .content()
                        .contains(" io.rollcall.cli.connection.Reply source: shared objects file");
            }
        }
    }

    @Test
    void anUnpackedGateway_usesAnArchiveFromItsSecondStart() throws Exception {
        String serve = """
                mkdir -p -m 700 cache
                XDG_CACHE_HOME=$PWD/cache JAVA_OPTS=-Xlog:class+load:file=loaded::filecount=0 \\
                  "$1/bin/rollcall-gateway" serve --dev dev --port 0 --console-port 0 >log 2>&1 &
                until grep -q '^Gateway ready' log; do kill -0 $! && sleep 0.2 || exit 1; done
                sleep 0.5; kill $!; wait $!; rm log
                """;
        ShellCommand.lines(dir, serve, Distribution.tree());
        awaitArchives(1);
        ShellCommand.lines(dir, serve, Distribution.tree());

        assertThat(dir.resolve("loaded"))
                .content()
                .contains(
                        "ServeCommand source: shared objects file", "picocli.CommandLine source: shared objects file");
    }

    @Test
    void theSecondRun_usesTheCache_andABadCacheDoesNoHarm() throws Exception {
        ShellCommand.lines(
                dir, "cp -R \"$1\" home; mkdir -m 700 cache blocked; touch blocked/rollcall", Distribution.tree());
        try (InProcessGateway started = InProcessGateway.start(dir)) {
            gateway = started;
            ShellCommand.lines(dir, "XDG_CACHE_HOME=$PWD/cache home/bin/rollcall node list --help");
            await().untilAsserted(
                            () -> assertThat(dir.resolve("cache/rollcall")).isEmptyDirectory());

            assertThat(usesArchive("cache")).isFalse();
            awaitArchives(1);
            assertThat(usesArchive("cache")).isTrue();

            ShellCommand.lines(dir, "touch -t 202001010000 home/lib/rollcall.jar");
            assertThat(usesArchive("cache")).as("stale").isFalse();
            awaitArchives(2);
            assertThat(usesArchive("cache")).isTrue();

            ShellCommand.lines(dir, "for file in cache/rollcall/*/[0-9]*; do chmod u+w $file; : >$file; done");
            assertThat(usesArchive("cache")).as("incomplete").isFalse();
            assertThat(usesArchive("blocked")).as("unwritable").isFalse();
        }
    }
}
