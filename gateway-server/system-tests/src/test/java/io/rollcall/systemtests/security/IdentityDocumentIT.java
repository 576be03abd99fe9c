package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the instructions in docs/guides/identity.md for setting up a custom CA and token issuer. Runs the guide's
 * commands, and verifies that the gateway accepts the resulting credentials.
 */
@Timeout(300)
class IdentityDocumentIT {
    private static final Path DOCUMENT = Checkout.path("docs/guides/identity.md");

    @TempDir
    private Path dir;

    @Test
    void i2_theDocumentedCommands_createCredentialsThatWorkUntilRevoked() throws Exception {
        var unused = Tool.OPENSSL.path(); // Skips the test if openssl is not installed.
        Path workDir = Files.createDirectory(dir.resolve("own"));
        run("sh", workDir);

        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                .certs(DevCerts.in(workDir))
                .options("--config", workDir.resolve("gateway.yaml").toString())
                .start()) {
            try (GatewayClient client = GatewayClient.builder()
                            .target(gateway.target())
                            .credentials(NodeCredentials.fromDirectory(workDir.resolve("alpha/node-1")))
                            .build();
                    NodeSession session = client.register(NodeDescription.of("10.0.0.7", 5000))) {
                assertThat(session.nodeId()).isEqualTo(1);
                assertThat(session.isBootstrap()).isTrue();

                run("sh revoke", workDir);
                await().until(() -> catchThrowableOfType(GatewayException.class, client::nodes) != null);
                gateway.awaitLogged("Disconnecting alpha/node/1 because its certificate is no longer valid: ");
            }
        }
    }

    /**
     * Runs the guide's code blocks as one shell script. Includes only blocks whose opening fence is labeled
     * {@code tag}.
     */
    private static void run(String tag, Path directory) throws IOException, InterruptedException {
        String script = Pattern.compile("^```" + tag + "\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(Files.readString(DOCUMENT))
                .results()
                .map((MatchResult block) -> block.group(1))
                .collect(Collectors.joining());
        Process shell = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(script + output).isZero();
    }
}
