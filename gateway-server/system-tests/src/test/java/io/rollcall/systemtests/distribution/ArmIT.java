package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import tools.jackson.databind.JsonNode;

/**
 * Runs the release on Debian's Java and Python for ARM, which {@code scripts/install-arm-systems} wraps in an emulator.
 * The gateway runs on 64-bit ARM. The clients run one after another, because emulated JVMs that compete for a core
 * exceed the default timeouts.
 */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ArmIT {
    private static final String ARM64 = "arm64";
    private static final String ARM32 = "armhf";

    /** Debian's 32-bit Java 25 has no JIT compiler, and its first P-256 key alone takes over a minute in QEMU. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    /**
     * Runs the command $3 on the system in $1, with the installation in $2. The command runs as another user, because
     * root's gateway checks the directories above its files, and the emulator redirects the root directory. The JVM's
     * crypto policy is replaced with a copy in {@link InMemory memory}.
     */
    private static final String EMULATE = """
            export JAVA_HOME=$1/java XDG_CACHE_HOME=/nonexistent PATH=$2/bin:$1:$PATH
            policy=$(echo "$1"/root/usr/lib/jvm/java-25-*/conf/security/policy)
            [[ -e policy ]] || cp -RL "$policy" policy
            exec unshare --map-root-user --mount bash -ec '
              mount --bind policy "$1"
              exec unshare --map-user=1000 --map-group=1000 bash -ec "$2"' bash "$policy" "$3"
            """;

    private static final String JAVA_NODE = """
            import io.rollcall.client.*;

            public class Member {
                public static void main(String[] args) throws InterruptedException {
                    GatewayClient client = GatewayClient.builder().deadline(java.time.Duration.ofMinutes(5)).build();
                    ClusterMember member = client.join(NodeDescription.of("127.0.0.1", 5000));
                    member.start(start -> {});
                    System.out.println("ready on " + System.getProperty("os.arch"));
                    member.awaitEnd();
                }
            }
            """;

    private static final String PYTHON_NODE = """
            import platform

            from rollcall import GatewayClient

            with GatewayClient() as client:
                member = client.join("127.0.0.1", 5000)
                with member.start():
                    pass
                print("ready on", platform.machine(), flush=True)
                member.wait_for_end()
            """;

    /**
     * Creates the test's directory on a tmpfs. Under QEMU 7.2, a 32-bit JVM cannot list a directory on ext4, because
     * the host's kernel returns 64-bit directory offsets to the emulator (EOVERFLOW).
     */
    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "rollcall-arm");
        }
    }

    @TempDir(factory = InMemory.class)
    private static Path dir;

    private static ChildProcess gateway;
    private static AdminCli admin;

    @BeforeAll
    static void startGateway() throws Exception {
        Tool.UNSHARE.path();
        for (String system : List.of(ARM64, ARM32)) {
            assumeTrue(
                    Files.exists(directoryOf(system).resolve("installed")),
                    "the ARM systems are missing (as root on Debian: scripts/install-arm-systems)");
        }
        gateway = start(ARM64, """
                rollcall-gateway init --dns-name localhost --dir config --data-dir data \\
                  --port %d --enroll-port %d --console-port %d
                exec rollcall-gateway serve --config config/gateway.yaml --host 127.0.0.1
                """.formatted(TestPorts.reserve(), TestPorts.reserve(), TestPorts.reserve()));
        prepareNodes();
        gateway.awaitLine("Gateway ready");
        admin = new AdminCli(dir.resolve("config/admin.json"));
    }

    private static void prepareNodes() throws Exception {
        Files.writeString(dir.resolve("Member.java"), JAVA_NODE);
        Files.writeString(dir.resolve("member.py"), PYTHON_NODE);
        ShellCommand.lines(
                dir,
                """
                mkdir lib
                cp "$1" "$2" lib
                cp "$3"/*.whl client.whl
                "$JAVA_HOME/bin/javac" --release 25 -cp 'lib/*' Member.java
                """,
                ShadedClientIT.artifact("rollcall-client-shaded", ".jar"),
                ShadedClientIT.jarOf(Logger.class),
                Distribution.released("python"));
    }

    @AfterAll
    static void stopGateway() {
        if (gateway != null) {
            gateway.close();
        }
    }

    /** Without epoll or Conscrypt, the gateway would silently fall back to slower implementations. */
    @Test
    void theGateway_loadsAllOfItsNativeLibraries() throws IOException {
        assertThat(Files.readString(Path.of("/proc/" + gateway.pid() + "/maps")))
                .contains("java-25-openjdk-arm64", "libsqlitejdbc")
                .contains("tcnative_linux_aarch_64", "native_epoll_aarch_64", "conscrypt_openjdk_jni-linux-aarch_64");
    }

    @ParameterizedTest(name = "{1} on {0}")
    @CsvSource({"arm64, java, aarch64", "arm64, python, aarch64", "armhf, java, arm", "armhf, python, armv7l"})
    void aLibrary_enrollsJoinsAndRenews(String system, String language, String machine) throws Exception {
        String program = language.equals("java")
                ? "exec \"$JAVA_HOME/bin/java\" $JAVA_OPTS -XX:TieredStopAtLevel=1 -cp 'lib/*:.' Member"
                : "PYTHONPATH=client.whl exec python member.py";
        String namespace = language + "-" + system;
        try (ChildProcess node = startNode(system, namespace, program)) {
            awaitReady(node, namespace);
            assertThat(node.awaitLine("ready on ")).isEqualTo("ready on " + machine);
            assertRenewsInItsSession(node, namespace);
        }
    }

    @ParameterizedTest
    @CsvSource({ARM64, ARM32})
    void theCommandLine_enrollsRegistersAndRenews(String system) throws Exception {
        String namespace = "cli-" + system;
        try (ChildProcess node = startNode(system, namespace, """
                rollcall enroll --timeout 5m
                exec rollcall register --timeout 5m --address 127.0.0.1:5000
                """)) {
            awaitReady(node, namespace);
            assertRenewsInItsSession(node, namespace);
        }
    }

    /** The second command bypasses the launcher, which would refuse before the JVM starts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollcall-gateway serve                       | is a 32-bit Java, but the gateway needs 64 bits
            $JAVA_HOME/bin/java -jar "$JAR" check-config | architecture is arm. The gateway needs a 64-bit JVM
            """)
    void theGateway_saysThatItNeeds64Bits(String command, String message) throws Exception {
        String jar = "JAR='" + Distribution.tree().resolve("lib/rollcall-gateway.jar") + "'; ";
        try (ChildProcess process = start(ARM32, jar + command + " --config config/gateway.yaml")) {
            assertThat(process.exitCode()).isEqualTo(1);
            assertThat(String.join("\n", process.lines()))
                    .contains(message)
                    .doesNotContain("UseCompressedOops", "temporary directory");
        }
    }

    /**
     * Starts a node in a new namespace. Its credentials directory is named after the namespace. A JVM gets the heap of
     * a machine with 512 MiB, because the default heap can exhaust a 32-bit JVM's address space in the emulator.
     */
    private static ChildProcess startNode(String system, String namespace, String program) throws IOException {
        String token = admin.ok("namespace create " + namespace + " --join-token")
                .out()
                .strip();
        String variables = "JAVA_OPTS=-Xmx128m ROLLCALL_JOIN_TOKEN=" + token + " ROLLCALL_CREDENTIALS=" + namespace;
        return start(system, "export " + variables + "; " + program);
    }

    private static void awaitReady(ChildProcess node, String namespace) {
        await().atMost(START_TIMEOUT)
                .pollInterval(Duration.ofSeconds(5))
                .failFast(() -> !node.isAlive())
                .until(() -> !readyNodes(namespace).isEmpty());
    }

    /** A rotation of the namespace's CA makes the node renew without waiting for its certificate to age. */
    private static void assertRenewsInItsSession(ChildProcess node, String namespace) throws IOException {
        Path file = dir.resolve(namespace + "/cert.pem");
        String certificate = Files.readString(file);
        List<String> session = readyNodes(namespace);
        assertThat(session).hasSize(1);

        admin.ok("namespace rotate-ca " + namespace);

        await("a new certificate")
                .failFast(() -> !node.isAlive())
                .until(() -> !Files.readString(file).equals(certificate));
        await().untilAsserted(() -> assertThat(readyNodes(namespace)).isEqualTo(session));
    }

    /** Returns the times at which the sessions of the ready nodes began. */
    private static List<String> readyNodes(String namespace) throws IOException {
        return admin.ok("node list " + namespace + " --state ready --json").json().stream()
                .map(node -> node.required("joined_at"))
                .map(JsonNode::asString)
                .toList();
    }

    private static ChildProcess start(String system, String command) throws IOException {
        return ShellCommand.start(dir, EMULATE, directoryOf(system), Distribution.tree(), command);
    }

    private static Path directoryOf(String system) {
        return Tool.UNPACKED.resolve("arm").resolve(system).toAbsolutePath();
    }
}
