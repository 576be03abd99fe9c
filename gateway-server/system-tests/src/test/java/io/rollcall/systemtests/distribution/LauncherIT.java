package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.process.Build;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.Script.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launchers in {@code bin/}. Most tests replace Java with a script that prints its arguments. */
@Tag("e2e")
class LauncherIT {
    private static final Path TREE = Distribution.tree();
    private static final String BIN_OPTION = "-Drollcall.bin=" + TREE.resolve("bin");
    private static final String SERVER_OPTIONS = "@" + TREE.resolve("conf/jvm.options");
    private static final String TOOL_OPTIONS = "@" + TREE.resolve("lib/tool.options");
    private static final String GATEWAY_JAR =
            TREE.resolve("lib/rollcall-gateway.jar").toString();

    @TempDir
    private Path dir;

    private Path java;

    @BeforeEach
    void createRuntime() throws IOException {
        java = Files.createDirectories(dir.resolve("my jre/bin")).resolve("java");
        replaceJava("printf '%s\\n' \"$@\"");
        Files.writeString(dir.resolve("my jre/release"), "JAVA_VERSION=\"25.0.1\"\nJAVA_VERSION_DATE=\"2025-10-21\"\n");
    }

    private void replaceJava(String script) throws IOException {
        Files.writeString(java, "#!/bin/sh\n" + script + "\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    /** Runs a command in which $1 is the directory of the launchers. */
    private Result launch(String command) throws Exception {
        return ShellCommand.run(dir, "JAVA_HOME=\"$PWD/my jre\"; " + command, TREE.resolve("bin"));
    }

    private List<String> jvmArguments(String command) throws Exception {
        return launch(command).output().lines().toList();
    }

    @Test
    void bothPrograms_runThroughSymbolicLinks_fromANonAsciiDirectory_inTheCLocale() throws Exception {
        List<String> output = ShellCommand.lines(dir, """
                home="$PWD/my $2"
                cp -R "$1" "$home"
                mkdir -p usr/bin 'other dir'
                ln -s "$home/bin" linked-bin
                ln -s "$PWD/linked-bin/rollcall" "$PWD/linked-bin/rollcall-gateway" 'other dir'
                ln -s '../../other dir/rollcall' '../../other dir/rollcall-gateway' usr/bin
                LC_ALL=C CDPATH=$PWD usr/bin/rollcall --version
                cd usr/bin
                LC_ALL= LANG=xx_XX.UTF-8 sh rollcall-gateway --version
                """, TREE, "Daten\u00e4\u4e2d");

        assertThat(output).containsExactly("rollcall " + Build.current(), "rollcall-gateway " + Build.current());
        if (Files.exists(Checkout.path(".git"))) {
            assertThat(output).allMatch(line -> line.matches(".* \\(commit [0-9a-f]{9}(-dirty)?\\)"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve", "check-config"})
    void commandsThatDependOnTheHeapSize_useTheGatewaysOptions(String command) throws Exception {
        assertThat(jvmArguments(
                        "XDG_CACHE_HOME=$PWD/none \"$1/rollcall-gateway\" " + command + " --config 'a b' ''  '*'"))
                .containsExactly(SERVER_OPTIONS, BIN_OPTION, "-jar", GATEWAY_JAR, command, "--config", "a b", "", "*");
    }

    @Test
    void otherCommands_useTheSerialCollector_unlessTheUserSelectsAnother() throws Exception {
        assertThat(jvmArguments("\"$1/rollcall-gateway\" backup"))
                .containsExactly(TOOL_OPTIONS, "-XX:+UseSerialGC", "-jar", GATEWAY_JAR, "backup");
        assertThat(jvmArguments("JAVA_OPTS=-XX:+UseZGC \"$1/rollcall-gateway\""))
                .containsExactly(TOOL_OPTIONS, "-XX:+UseZGC", "-jar", GATEWAY_JAR);
    }

    @Test
    void javaOpts_overrideTheOptionsFile_andAreNotExpandedAsFileNames() throws Exception {
        Files.createFile(dir.resolve("-Xlog:gc.log"));

        assertThat(jvmArguments(
                        "XDG_CACHE_HOME=$PWD/none JAVA_OPTS=' -Xmx1g  -Xlog:gc*' \"$1/rollcall-gateway\" serve"))
                .containsExactly(SERVER_OPTIONS, BIN_OPTION, "-Xmx1g", "-Xlog:gc*", "-jar", GATEWAY_JAR, "serve");
    }

    @Test
    void theClient_runsWithoutTheProgramsThatItsCacheNeeds() throws Exception {
        assertThat(jvmArguments("""
                        mkdir minimal rollcall
                        for program in cat readlink sed; do ln -s "$(command -v $program)" minimal; done
                        XDG_CACHE_HOME=$PWD PATH=$PWD/minimal "$1/rollcall" node list
                        """)).startsWith(TOOL_OPTIONS).endsWith("node", "list");
    }

    @Test
    void theJvm_replacesTheLauncher_andIsStartedOnlyOnce() throws Exception {
        replaceJava("echo $$ >>started");

        // The runtime is found through a link in PATH, as with Debian's alternatives.
        try (ChildProcess launcher = ShellCommand.start(
                dir, "ln -s \"$2\" java; JAVA_HOME= PATH=$PWD:$PATH exec \"$1/bin/rollcall-gateway\"", TREE, java)) {
            assertThat(launcher.exitCode()).isZero();
            assertThat(dir.resolve("started")).hasContent(Long.toString(launcher.pid()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.0_402", "11.0.22", "16"})
    void anOldJava_isRefused_withOrWithoutAReleaseFile(String version) throws Exception {
        Result refusal = new Result(
                1,
                "rollcall: " + java + " is Java " + version
                        + ". Install Java 25 or later, and add it to PATH or set JAVA_HOME.");
        Path release = Files.writeString(dir.resolve("my jre/release"), "JAVA_VERSION=\"" + version + "\"\n");
        assertThat(launch("\"$1/rollcall\"")).isEqualTo(refusal);

        Files.delete(release);
        replaceJava("echo 'Picked up JAVA_TOOL_OPTIONS: -Da=\"99\"\nopenjdk version \"" + version + "\" 2024' >&2");
        assertThat(launch("\"$1/rollcall\"")).isEqualTo(refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "arm, OpenJDK Server VM, true",
        "aarch32, OpenJDK Client VM, true",
        "x86, OpenJDK Server VM, true",
        "i686, OpenJDK Server VM, true",
        "aarch64, OpenJDK 64-Bit Server VM, false",
        "x86_64, OpenJDK 64-Bit Server VM, false"
    })
    void a32BitJava_isRefusedByTheGatewayAlone(String architecture, String vm, boolean isRefused) throws Exception {
        Path release = dir.resolve("my jre/release");
        Files.writeString(release, "JAVA_VERSION=\"25.0.1\"\nOS_ARCH=\"" + architecture + "\"\n");
        assertOnlyTheGatewayNeeds64Bits(isRefused);

        Files.delete(release);
        replaceJava("echo 'openjdk version \"25.0.1\" 2025-10-21\n" + vm + " (build 25.0.1+12, mixed mode)' >&2");
        assertOnlyTheGatewayNeeds64Bits(isRefused);
    }

    private void assertOnlyTheGatewayNeeds64Bits(boolean isRefused) throws Exception {
        for (String command : List.of("init", "serve")) {
            Result result = launch("\"$1/rollcall-gateway\" " + command);
            assertThat(result.exit()).isEqualTo(isRefused ? 1 : 0);
            assertThat(result.output().contains("the gateway needs 64 bits")).isEqualTo(isRefused);
        }
        assertThat(launch("\"$1/rollcall\"").exit()).isZero();
    }

    @Test
    void aMissingJava_isReported() throws Exception {
        assertThat(launch("JAVA_HOME= PATH=/nowhere \"$1/rollcall\""))
                .isEqualTo(
                        new Result(
                                1,
                                "rollcall: Java was not found. Install Java 25 or later, and add it to PATH or set JAVA_HOME."));
        assertThat(launch("JAVA_HOME=/nowhere \"$1/rollcall\"").output())
                .startsWith("rollcall: JAVA_HOME is /nowhere, which has no bin/java.");
    }

    @ParameterizedTest
    @CsvSource({
        "true, true",
        "chmod 1777 users/me, true",
        "chmod 777 users, false",
        "chmod 757 users/me, false",
        "chmod 775 users/me/.cache, false",
        "chmod 1777 $cache, false",
        "chmod 710 $cache, false",
        "mv $cache moved; ln -s $PWD/moved $cache, false",
        "mv users/me/.cache moved; ln -s $PWD/moved users/me/.cache, false"
    })
    void theClassCache_isUsed_onlyIfNoOtherUserCanChangeIt(String change, boolean isUsed) throws Exception {
        assertCacheUse(change, isUsed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"users", "users/me/.cache", "$cache", "$cache/*/0"})
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void theClassCache_isIgnored_ifAnotherUserOwnsAPartOfItsPath(String path) throws Exception {
        assertCacheUse("chown 12345 " + path, false);
    }

    private void assertCacheUse(String change, boolean isUsed) throws Exception {
        // The first run creates the entry. This "rm" keeps its background process from deleting the entry again.
        List<String> arguments = jvmArguments("""
                umask 022
                mkdir -p users/me tools
                echo '#!/bin/sh' >tools/rm; chmod +x tools/rm
                export HOME="$(pwd -P)/users/me" XDG_CACHE_HOME= PATH="$PWD/tools:$PATH"
                cache=users/me/.cache/rollcall
                "$1/rollcall" node list >/dev/null
                for entry in $cache/*; do : >"$entry/0"; done
                %s
                "$1/rollcall" node list
                """.formatted(change));

        assertThat(arguments).startsWith(TOOL_OPTIONS).endsWith("node", "list");
        assertThat(arguments)
                .filteredOn(argument -> argument.startsWith("-XX:SharedArchiveFile="))
                .hasSize(isUsed ? 1 : 0);
    }
}
