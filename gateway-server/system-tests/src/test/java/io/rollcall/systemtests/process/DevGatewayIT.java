package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code rollcall-gateway serve --dev} twice in one directory, and follows its instructions. */
@Tag("e2e")
class DevGatewayIT {
    private static final String SIGN_IN = "  Sign in   user admin, first password ";

    @TempDir
    private Path home;

    private Path workingDirectory;

    @Test
    void thePrintedCommandsAndPassword_workAtEveryStart() throws Exception {
        workingDirectory = Files.createDirectory(home.resolve("ada's work"));
        Path defaultConfig =
                Files.createDirectories(home.resolve(".config/rollcall")).resolve("gateway.yaml");
        Files.writeString(defaultConfig, "not: [valid");
        Path files = workingDirectory.resolve("dev-certs");
        AdminCli admin = new AdminCli(files.resolve("admin.json"));

        try (ChildProcess gateway = serve()) {
            signIn(gateway, files);
            try (ChildProcess second = serve()) {
                assertThat(second.exitCode()).isEqualTo(1);
                assertThat(second.lines()).anyMatch(line -> line.contains("is locked by another gateway"));
            }
            admin.ok("namespace create gamma");
            assertThat(gateway.terminate()).isZero();
        }

        try (ChildProcess gateway = serve()) {
            signIn(gateway, files);
            String commands = gateway.lines().stream()
                    .filter(line -> line.matches(" {2}(export|rollcall) .*"))
                    .collect(Collectors.joining("\n"));
            String secondNode = String.join(
                    "\n",
                    gateway.lines().stream()
                            .dropWhile(line -> !line.contains("alpha/node-2"))
                            .limit(2)
                            .toList());
            try (ChildProcess user = shell(home, commands + "\nexec env " + secondNode)) {
                user.awaitText("3 clusters are empty"); // The third is gamma, from the first start.
                admin.ok("status alpha --wait 1m --nodes 1");
                admin.ok("node evict alpha 2 --yes");
                admin.ok("cluster reset alpha --force --reason test --yes");
            }
            assertThat(admin.ok("namespace show gamma").out()).contains("when-empty");
        }
        assertThat(workingDirectory.toFile().list()).containsExactly("dev-certs");
        assertThat(defaultConfig.getParent().toFile().list()).containsExactly("gateway.yaml");
    }

    private ChildProcess serve() throws IOException {
        String program = Checkout.path("scripts/rollcall-gateway").toString();
        return shell(workingDirectory, "exec '" + program + "' serve --dev --port 0 --console-port 0");
    }

    private ChildProcess shell(Path directory, String commands) throws IOException {
        return ChildProcess.command(
                List.of("bash", "-ec", "cd \"$1\"\n" + commands, "bash", directory.toString()),
                Map.of(
                        "HOME", home.toString(),
                        "ROLLCALL_SKIP_BUILD", "true",
                        // Root has no default configuration in its home directory.
                        "JAVA_OPTS", "-Duser.name=ada -XX:TieredStopAtLevel=1"));
    }

    private static void signIn(ChildProcess gateway, Path files) throws Exception {
        String url = gateway.awaitLine("Gateway ready: ").split(", console ", 2)[1];
        HttpClient http = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(files.resolve("gateway/ca.pem")))
                .build();
        ConsoleHttp console = new ConsoleHttp(http, url);
        console.signIn("admin", gateway.awaitLine(SIGN_IN).substring(SIGN_IN.length()));
        assertThat(console.page("/namespaces/alpha/settings")).contains("restart the gateway with an option");
    }
}
