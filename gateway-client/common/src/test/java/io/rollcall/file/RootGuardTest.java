package io.rollcall.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests races and unusual paths. The layouts of credentials directories are in {@code client-cases.txt}. */
@Tag("e2e")
class RootGuardTest {
    private static final int USER_WITHOUT_ACCOUNT = 54_321;

    @TempDir
    private Path dir;

    @BeforeEach
    void createDirectories() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "giving files to another user needs root");
        for (String name : List.of("theirs", "roots")) {
            Files.writeString(Files.createDirectory(dir.resolve(name)).resolve("file"), name);
        }
        Files.setAttribute(dir.resolve("theirs"), "unix:uid", USER_WITHOUT_ACCOUNT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"theirs", "theirs/file", "theirs/new/new", "new/../theirs/new", "theirs/../roots"})
    void aPathThroughAnotherUsersDirectory_isRefused(String path) {
        assertThatThrownBy(() -> RootGuard.check(dir.resolve(path)))
                .hasMessageStartingWith(dir.resolve("theirs") + " belongs to user 54321");
        RootGuard.check(dir.resolve(path.replace("theirs", "roots")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"theirs", "theirs/file"})
    void aLinkThatAppearsAfterTheCheck_isNotFollowed(String replaced) throws IOException {
        ResolvedPath checked = new ResolvedPath(dir.resolve("theirs/file"));
        try (var in = checked.open()) {
            assertThat(in).hasContent("theirs");
        }

        Files.move(dir.resolve(replaced), dir.resolve("aside"));
        Files.createSymbolicLink(dir.resolve(replaced), dir.resolve(replaced.replace("theirs", "roots")));

        assertThatThrownBy(checked::open).isInstanceOf(IOException.class);
    }

    @Test
    void aLoopOfLinks_isReported() throws IOException {
        Path loop = Files.createSymbolicLink(dir.resolve("theirs/loop"), Path.of("loop/loop"));

        assertThatThrownBy(() -> RootGuard.open(loop)).hasMessageContaining("Too many levels of symbolic links");
    }
}
