package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/** Runs the clients in a mount namespace in which Netty cannot load its native TLS library from {@code /tmp}. */
@Tag("long")
class TemporaryDirectoryIT {
    /** Mounts the test's directory and the installation separately, because both may be below {@code /tmp}. */
    private static final String RESTRICT = """
            mount --rbind /tmp /tmp
            for kept in "$PWD" "$2"; do mount --bind "$kept" "$kept"; done
            mount -o "remount,bind,$1" /tmp
            cd "$PWD"
            shift 2
            XDG_CACHE_HOME=/nonexistent exec "$@"
            """;

    private static final String PROBE = """
            import io.rollcall.client.*;
            import io.rollcall.shaded.io.netty.handler.ssl.OpenSsl;

            public class Probe {
                public static void main(String[] args) {
                    try (var client = GatewayClient.builder().enroll(args[0], java.nio.file.Path.of("node")).build()) {
                        int id = client.register(NodeDescription.of("10.0.0.1", 5000)).nodeId();
                        System.out.println("node " + id + ", native TLS: " + OpenSsl.isAvailable());
                    }
                }
            }
            """;

    @RegisterExtension
    static final GatewayExtension GATEWAY = new GatewayExtension(GatewayBuilder::enrollment);

    private final EnrollingGateway admin = new EnrollingGateway(GATEWAY.gateway());
    private String namespace;
    private String token;

    @TempDir
    private Path dir;

    @BeforeEach
    void createToken() throws Exception {
        Tool.requireRoot("creating a mount namespace");
        namespace = admin.newNamespace();
        token = admin.token(namespace, 1).format();
        Files.writeString(dir.resolve("restrict"), RESTRICT);
    }

    /** The command refers to the argument as $3. */
    private ChildProcess start(String option, String command, Object argument) throws IOException {
        String line = "exec " + Tool.UNSHARE.path() + " --mount sh -e restrict \"$1\" \"$2\" " + command;
        return ShellCommand.start(dir, line, option, Distribution.tree(), argument);
    }

    private ChildProcess rollcall(String option, String command) throws IOException {
        return start(
                option,
                "\"$3\" " + command + " --credentials node --timeout 60s",
                Distribution.tree().resolve("bin/rollcall"));
    }

    private static String outputOf(ChildProcess process, int exitCode) throws InterruptedException {
        try (process) {
            assertThat(process.exitCode()).as("%s", process.lines()).isEqualTo(exitCode);
            return String.join("\n", process.lines());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"noexec", "ro"})
    void theCommandLine_connects_andRecognizesTheGatewaysAlerts(String option) throws Exception {
        outputOf(rollcall(option, "enroll " + token), 0);
        outputOf(rollcall(option, "doctor"), 0);

        new NamespaceFacade(admin.admin()).rotateCa(EnrollingGateway.ADMIN, namespace, false);
        new NamespaceFacade(admin.admin()).forceRotation(EnrollingGateway.ADMIN, namespace);
        new NamespaceFacade(admin.admin()).forceRotation(EnrollingGateway.ADMIN, namespace);
        assertThat(outputOf(rollcall(option, "status --json"), 0))
                .startsWith("{")
                .hasLineCount(1);

        admin.revoke(namespace, IdentityName.node(1));
        assertThat(outputOf(rollcall(option, "status"), 4)).contains("revoked").hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"noexec", "ro", "exec"})
    void theShadedClient_registers(String option) throws Exception {
        Files.writeString(dir.resolve("Probe.java"), PROBE);
        String classPath =
                ShadedClientIT.artifact("rollcall-client-shaded", ".jar") + ":" + ShadedClientIT.jarOf(Logger.class);

        assertThat(outputOf(start(option, "\"$JAVA_HOME/bin/java\" -cp \"$3\" Probe.java " + token, classPath), 0))
                .contains("node 1, native TLS: " + option.equals("exec"));
    }
}
