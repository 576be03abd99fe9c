package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.SharedClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the JVM's class data sharing (CDS) archive, which speeds up startup. If the archive is valid, the gateway must
 * use it. If the archive is invalid, the gateway must start normally without printing a warning.
 */
@Tag("long")
class ClassDataSharingIT {
    private static final Path TARGET = Checkout.path("gateway-server/app/target");
    private static final String FROM_THE_ARCHIVE = "source: shared objects file";

    @TempDir
    private Path root;

    private Path target;
    private Path javaHome;

    /** Creates a checkout with empty jars and a fake JDK. */
    @BeforeEach
    void createCheckout() throws IOException {
        target = Files.createDirectories(root.resolve("gateway-server/app/target"));
        Files.createDirectories(target.resolve("lib"));
        Files.createFile(target.resolve("rollcall-gateway-server.jar"));
        Files.createFile(target.resolve("lib/one.jar"));
        for (String script : List.of(
                "gateway-server/distribution/archive/lib/launcher.sh",
                "gateway-server/distribution/archive/lib/class-archives.sh")) {
            Files.createDirectories(root.resolve(script).getParent());
            Files.copy(Checkout.path(script), root.resolve(script));
        }
        ScriptLibrary.copyTo(root);
        javaHome = jdk("25");
    }

    /**
     * Creates a fake JDK whose {@code java} program writes a dummy archive when run with {@code -Xshare:dump}. Without
     * that option, the program imitates a gateway that starts up.
     */
    private Path jdk(String version) throws IOException {
        Path home = root.resolve("jdk-" + version);
        FakeProgram.write(home.resolve("bin/java"), """
                case "$*" in
                  -Xshare:dump*) echo classes >"${5#*=}"; exit ;;
                  *DumpLoadedClassList*) ;;
                  *) exit ;;
                esac
                [ ! -e cannot-start ] || exit 1
                echo java/lang/Object >"${3#*=}"
                echo "Gateway ready: nodes localhost:1, console https://localhost:2"
                exec sleep 600
                """);
        Files.writeString(home.resolve("release"), "JAVA_VERSION=" + version + "\n");
        return home;
    }

    private List<String> createArchive() {
        return SharedClasses.createArchive(root.resolve("scripts/lib.sh"), javaHome);
    }

    private List<String> archives() throws IOException {
        try (Stream<Path> files = Files.list(target)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("classes-"))
                    .toList();
        }
    }

    @Test
    void theArchive_isCreatedOnce_andRecreatedWhenTheJarsOrTheJdkChange() throws Exception {
        List<String> first = createArchive();
        assertThat(archives()).hasSize(1).allMatch(name -> name.endsWith(".jsa"));
        assertThat(first)
                .contains("-XX:SharedArchiveFile=" + target.resolve(archives().getFirst()));
        Path archive = target.resolve(archives().getFirst());
        FileTime createdAt = Files.getLastModifiedTime(archive);

        assertThat(createArchive()).isEqualTo(first);
        assertThat(Files.getLastModifiedTime(archive)).isEqualTo(createdAt);

        Files.setLastModifiedTime(
                target.resolve("lib/one.jar"),
                FileTime.from(createdAt.toInstant().minusSeconds(3600)));
        List<String> second = createArchive();
        assertThat(second)
                .as("only the time of lib/one.jar has changed")
                .isNotEqualTo(first)
                .hasSameSizeAs(first);

        javaHome = jdk("26");
        assertThat(createArchive()).isNotEqualTo(second).hasSameSizeAs(first);
        assertThat(archives()).hasSize(1).doesNotContain(archive.getFileName().toString());
    }

    @Test
    void aGatewayThatDoesNotStart_leavesNoArchive() throws Exception {
        Files.createFile(root.resolve("cannot-start"));
        assertThat(createArchive()).as("JVM options when there is no archive").containsExactly("-Xshare:auto");
        assertThat(archives()).isEmpty();
    }

    private GatewayJvm loggingClassLoads() {
        List<String> options = GatewayJvm.shippedOptions();
        options.add("-Xlog:class+load:file=" + root.resolve("loaded"));
        return new GatewayJvm().options(options);
    }

    private List<String> loadedFromTheArchive() throws IOException {
        return Files.readAllLines(root.resolve("loaded")).stream()
                .filter(line -> line.contains(FROM_THE_ARCHIVE))
                .toList();
    }

    @Test
    void theRealArchive_isUsed_withTheShippedOptions() throws Exception {
        try (ChildProcess process = loggingClassLoads().command("--version")) {
            assertThat(process.exitCode()).isZero();
        }
        assertThat(loadedFromTheArchive())
                .anyMatch(line -> line.contains(" io.rollcall.server.app.command.Main "))
                .anyMatch(line -> line.contains(" picocli.CommandLine "));
    }

    @Test
    void testGateways_loadTheirClassesFromTheArchive(@TempDir Path dir) throws Exception {
        try (GatewayProcess gateway = GatewayBuilder.in(dir).startProcess(loggingClassLoads())) {
            gateway.shutDown();
        }
        assertThat(loadedFromTheArchive()).hasSizeGreaterThan(5_000);
    }

    /**
     * These cases do not include a truncated archive, which would crash the JVM. {@code class-archives.sh} never leaves a
     * truncated archive, because the script writes to a temporary file and renames that file once it is complete.
     */
    @ParameterizedTest
    @ValueSource(strings = {"missing", "empty", "garbage", "built for other jars"})
    void anUnusableArchive_isSilentlyIgnored(String archive) throws Exception {
        Path file = root.resolve("archive");
        String jar = TARGET.resolve("rollcall-gateway-server.jar").toString();
        List<String> options = new ArrayList<>(SharedClasses.options());
        switch (archive) {
            case "empty" -> Files.createFile(file);
            case "garbage" -> Files.writeString(file, "garbage ".repeat(10_000));
            case "built for other jars" -> {
                file = Path.of(options.get(1).substring("-XX:SharedArchiveFile=".length()));
                Path copy = root.resolve("rollcall-gateway-server.jar");
                Files.copy(Path.of(jar), copy, StandardCopyOption.REPLACE_EXISTING);
                jar = copy.toString();
            }
            default -> assertThat(file).doesNotExist();
        }
        options.set(1, "-XX:SharedArchiveFile=" + file);
        String classPath = jar + ":" + TARGET.resolve("lib") + "/*";
        try (ChildProcess process =
                new GatewayJvm().options(options).classPath(classPath).command("--version")) {
            assertThat(process.exitCode()).isZero();
            assertThat(process.lines()).hasSize(1);
        }
    }
}
