package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which JDK {@code scripts/lib.sh} chooses, which file changes cause it to rebuild the project, and what the
 * rebuild prints. Uses a temporary checkout and a fake Maven.
 */
@Tag("e2e")
class BuildScriptIT {
    /** A fake Maven, which prints ANSI escape codes unless it runs in batch mode. */
    private static final String MAVEN = """
            case $1 in -B) ;; *) printf '\\033[0m' ;; esac
            for module in gateway-server/app gateway-server/xds certs-dev gateway-client/cli \\
                gateway-client/examples/demo; do
              mkdir -p $module/target/lib
            done
            """;

    @TempDir
    private Path root;

    @BeforeEach
    void createCheckout() throws IOException {
        for (String file : List.of(
                "pom.xml",
                ".mvn/jvm.config",
                "thing/pom.xml",
                "thing/src/main/java/Thing.java",
                "thing/src/main/resources/thing.txt",
                "thing/src/test/java/ThingTest.java",
                "README.md")) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.createFile(root.resolve(file));
        }
        ScriptLibrary.copyTo(root);
        FakeProgram.write(root.resolve("bin/mvn"), MAVEN);
    }

    private ChildProcess startBuild(String skip) throws IOException {
        return ChildProcess.command(
                List.of("bash", "-c", "set -euo pipefail; source \"$1\"; build", "run", root + "/scripts/lib.sh"),
                Map.of(
                        "PATH",
                        root.resolve("bin") + ":" + System.getenv("PATH"),
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "ROLLCALL_SKIP_BUILD",
                        skip));
    }

    private List<String> build() throws Exception {
        try (ChildProcess build = startBuild("")) {
            assertThat(build.exitCode()).as(build.lines().toString()).isZero();
            return build.lines();
        }
    }

    /**
     * Runs a build and then backdates all files by an hour. A file that the test changes afterward is therefore newer
     * than the build, even on a file system with coarse timestamps.
     */
    private void buildAndBackdate() throws Exception {
        build();
        FileTime longAgo = FileTime.from(Instant.now().minusSeconds(3600));
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, longAgo);
            }
        }
    }

    private Path log() {
        return root.resolve("target/build.log");
    }

    private String announcement() {
        return "==> building Rollcall (log: " + log() + ")";
    }

    @Test
    void theFirstBuild_isAnnouncedWithoutEscapeCodes_andIsNotRepeated() throws Exception {
        assertThat(build()).startsWith(announcement()).noneMatch(line -> line.contains("\033"));
        assertThat(log()).content().doesNotContain("\033");

        assertThat(build()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pom.xml", "thing/pom.xml", ".mvn/jvm.config", "thing/src/main/java/Thing.java"})
    void aChangedSource_causesABuild(String file) throws Exception {
        buildAndBackdate();
        Files.writeString(root.resolve(file), "changed");

        assertThat(build()).startsWith(announcement());
    }

    @ParameterizedTest
    @ValueSource(strings = {"thing/src/main/java/Thing.java", "thing/src/main/resources", "certs-dev/target"})
    void aDeletedSourceOrProgram_causesABuild(String path) throws Exception {
        buildAndBackdate();
        Files.move(root.resolve(path), root.resolve("target/deleted"));

        assertThat(build()).startsWith(announcement());
    }

    @Test
    void changedTestsAndDocuments_causeNoBuild() throws Exception {
        buildAndBackdate();
        Files.writeString(root.resolve("thing/src/test/java/ThingTest.java"), "changed");
        Files.writeString(root.resolve("README.md"), "changed");

        assertThat(build()).isEmpty();
    }

    @Test
    void withSkipBuild_nothingIsBuilt() throws Exception {
        try (ChildProcess build = startBuild("true")) {
            assertThat(build.exitCode()).isZero();
        }
        assertThat(log()).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "25.0.1, x86_64, true",
        "25, aarch64, true",
        "11.0.22, x86_64, false",
        "25.0.1, arm, false",
        "25.0.1, aarch32, false",
        "25.0.1, x86, false",
        "25.0.1, i686, false"
    })
    void onlyA64BitJdk25OrLater_isChosen(String version, String architecture, boolean isChosen) throws Exception {
        Path jdk = root.resolve("jdk");
        FakeProgram.write(jdk.resolve("bin/java"), "");
        FakeProgram.write(jdk.resolve("bin/javac"), "");
        Files.writeString(
                jdk.resolve("release"), "JAVA_VERSION=\"%s\"\nOS_ARCH=\"%s\"\n".formatted(version, architecture));

        try (ChildProcess search = ChildProcess.command(
                List.of("bash", "-c", "source \"$1\"; find_jdk; command -v javac", "run", root + "/scripts/lib.sh"),
                Map.of("JAVA_HOME", jdk.toString()))) {
            search.exitCode();
            assertThat(search.lines().contains(jdk + "/bin/javac")).isEqualTo(isChosen);
        }
    }

    @Test
    void aFailedBuild_printsItsErrorsAndTheLog_andLeavesNoStamp() throws Exception {
        buildAndBackdate();
        Path stamp = root.resolve("target/built");
        assertThat(stamp).exists();
        Files.writeString(root.resolve("pom.xml"), "changed");
        FakeProgram.write(root.resolve("bin/mvn"), "echo '[INFO] noise'; echo '[ERROR] cannot find symbol'; exit 1");

        try (ChildProcess build = startBuild("")) {
            assertThat(build.exitCode()).isEqualTo(1);
            assertThat(build.lines())
                    .contains("[ERROR] cannot find symbol", "run: the build failed. The full log is " + log())
                    .doesNotContain("[INFO] noise");
        }
        assertThat(stamp).doesNotExist();
    }

    @Test
    void aLongBuild_showsItsProgress() throws Exception {
        FakeProgram.write(root.resolve("bin/sleep"), "exec /bin/sleep 0.05");
        FakeProgram.write(root.resolve("bin/mvn"), """
                echo '[INFO] Downloaded from central: one.jar'
                echo '[INFO] Downloaded from central: two.jar'
                echo '[INFO] Building Rollcall gateway 1.0    [3/9]'
                while [ -e pom.xml ] && [ ! -e finish ]; do sleep 1; done
                """);

        try (ChildProcess build = startBuild("")) {
            await("a progress line")
                    .until(() -> build.lines().stream()
                            .anyMatch(line -> line.matches(" +\\d+ s: module 3/9, 2 files downloaded")));
            Files.createFile(root.resolve("finish"));
            assertThat(build.exitCode()).isZero();
        }
    }
}
