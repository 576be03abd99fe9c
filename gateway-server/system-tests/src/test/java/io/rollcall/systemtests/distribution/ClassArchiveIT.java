package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.Script.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code lib/create-class-archive}, and the launcher's decision whether to use the archive. */
@Tag("e2e")
class ClassArchiveIT {
    private static final String CREATE = "'my home/lib/create-class-archive'";
    private static final String USES_ARCHIVE = "-XX:SharedArchiveFile=";

    /** Creates the files that the script expects, and fails if its arguments contain the word in $FAIL_AT. */
    private static final String FAKE_JAVA = """
            #!/bin/sh
            case "$*" in *"${FAIL_AT:-never}"*) echo "Failed at $FAIL_AT"; exit 1 ;; esac
            case "$*" in
              *-XX:DumpLoadedClassList*)
                for option; do case $option in -XX:DumpLoadedClassList=*) : >"${option#*=}" ;; esac; done
                echo 'Gateway ready'; exec sleep 60 ;;
              -Xshare:dump*) for option; do case $option in -XX:SharedArchiveFile=*) : >"${option#*=}" ;; esac; done ;;
              *) printf '%s\\n' "$@" ;;
            esac
            """;

    @TempDir
    private Path dir;

    @BeforeEach
    void install() throws Exception {
        Files.writeString(Files.createDirectories(dir.resolve("jre/bin")).resolve("java"), FAKE_JAVA);
        Files.writeString(dir.resolve("jre/release"), "JAVA_VERSION=\"25.0.1\"\n");
        ShellCommand.lines(dir, """
                chmod +x jre/bin/java
                mkdir -p 'my home/lib'
                cp -R "$1/bin" 'my home'
                cp "$1"/lib/{rollcall*,launcher.sh,class-archives.sh,create-class-archive} 'my home/lib'
                """, Distribution.tree());
    }

    private Result withFakeJava(String command) throws Exception {
        return ShellCommand.run(dir, "JAVA_HOME=$PWD/jre; " + command);
    }

    private String jvmArguments(String command) throws Exception {
        // Without a cache of the user, only the installation's archive can apply. ClassCacheIT tests that cache.
        return withFakeJava("XDG_CACHE_HOME=$PWD/none ./*home/bin/rollcall-gateway " + command)
                .output();
    }

    /** Returns the mode and the name of each archive, and of any temporary directory that was left behind. */
    private List<String> archives() throws Exception {
        return ShellCommand.lines(dir, "find ./*home/lib -maxdepth 1 -name 'classes-*' -printf '%m %f\\n'");
    }

    @Test
    @Tag("long")
    void aRealJvm_loadsTheGatewaysClassesFromTheArchive() throws Exception {
        ShellCommand.lines(
                dir,
                "cp -R \"$1\" home; JAVA_TOOL_OPTIONS=-javaagent:missing.jar home/lib/create-class-archive",
                Distribution.tree());

        assertThat(ShellCommand.lines(dir, "JAVA_OPTS=-Xlog:class+load home/bin/rollcall-gateway serve --help"))
                .filteredOn(line -> line.contains(" io.rollcall.server.app.command.Main "))
                .singleElement()
                .asString()
                .endsWith("source: shared objects file");
    }

    @Test
    void theArchive_isReadableByAllUsers_andOnlyTheGatewayUsesIt() throws Exception {
        assertThat(jvmArguments("serve")).doesNotContain(USES_ARCHIVE);

        assertThat(withFakeJava("umask 077; " + CREATE).exit()).isZero();

        assertThat(archives()).singleElement().asString().matches("644 classes-\\d+\\.jsa");
        assertThat(jvmArguments("serve").lines())
                .contains(USES_ARCHIVE
                        + dir.resolve("my home/lib")
                                .resolve(archives().getFirst().substring(4)));
        assertThat(jvmArguments("backup")).doesNotContain(USES_ARCHIVE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo JAVA_RUNTIME_VERSION=25.0.1+2 >>jre/release",
                "mv 'my home' 'other home'",
                // The jar keeps its size and its timestamp, which are all that the JVM compares.
                "jar=$(ls 'my home'/lib/rollcall-gateway-server-*); touch -r \"$jar\" time;"
                        + " printf x | dd of=\"$jar\" conv=notrunc; touch -r time \"$jar\""
            })
    void anOutdatedArchive_isIgnoredUntilItIsReplaced(String change) throws Exception {
        withFakeJava(CREATE);
        assertThat(jvmArguments("serve")).contains(USES_ARCHIVE);

        ShellCommand.lines(dir, change);
        assertThat(jvmArguments("serve")).endsWith("serve").doesNotContain(USES_ARCHIVE);

        withFakeJava("./*home/lib/create-class-archive");
        assertThat(jvmArguments("serve")).contains(USES_ARCHIVE);
        assertThat(archives()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--dns-name", "--enroll-port", "-Xshare:dump", "-Xshare:on"})
    void aFailedStep_isReportedWithItsOutput_andLeavesNoFiles(String step) throws Exception {
        Result result = withFakeJava("FAIL_AT=" + step + " " + CREATE);

        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.output()).contains("Failed at " + step, "create-class-archive: Could not ");
        assertThat(archives()).isEmpty();
    }
}
