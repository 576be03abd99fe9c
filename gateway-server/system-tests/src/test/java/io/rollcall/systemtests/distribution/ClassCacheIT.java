package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the class-data archives that the client's launcher keeps in the user's cache directory. */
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
