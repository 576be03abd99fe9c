package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the instructions in docs/guides/identity.md for setting up a custom CA and token issuer. Runs the guide's
 * commands, and verifies that the gateway accepts the resulting credentials.
 */
@Timeout(300)
@Tag("long")
class IdentityDocumentIT {
    private static final String GUIDE = "identity.md";

    @TempDir
    private Path dir;

    @Test
    void i2_theDocumentedCommands_createCredentialsThatWorkUntilRevoked() throws Exception {
        Tool.OPENSSL.path(); // Skips the test if openssl is not installed.
        Path workDir = Files.createDirectory(dir.resolve("own"));
        run(script("sh"), workDir);

        // Create a second tenant with the same commands. The revoked tenant is then not the last one in the file.
        String steps = script("sh");
        String addTenant = steps.substring(steps.indexOf("sh pki.sh tenant"), steps.indexOf("cat > gateway.yaml"));
        run(addTenant.replace("alpha", "beta"), workDir);
        String config = Files.readString(workDir.resolve("gateway.yaml"));
        Files.writeString(
                workDir.resolve("gateway.yaml"),
                config.substring(config.indexOf("  alpha:")).replace("alpha", "beta"),
                StandardOpenOption.APPEND);

        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                        .certs(DevCerts.in(workDir))
                        .options("--config", workDir.resolve("gateway.yaml").toString())
                        .start();
                GatewayClient alpha = client(gateway, workDir.resolve("alpha/node-1"));
                GatewayClient beta = client(gateway, workDir.resolve("beta/operator"));
                ClusterMember member = alpha.join(NodeDescription.of("10.0.0.7", 5000))) {
            assertThat(member.nodeId()).isEqualTo(1);
            assertThat(member.awaitStart().bootstrap()).isTrue();

            run(script("sh revoke"), workDir);
            await().until(() -> catchThrowableOfType(GatewayException.class, alpha::nodes) != null);
            gateway.awaitLogged("Disconnecting alpha/node/1 because its certificate is no longer valid: ");
            assertThatCode(beta::nodes).doesNotThrowAnyException();
            assertThat(gateway.log()).noneMatch(line -> line.contains("beta: ") && line.contains(" WARN "));
        }

        run(script("sh rotate"), workDir);
        assertThat(filesThatLaterSectionsNeed())
                .isNotEmpty()
                .allSatisfy(file -> assertThat(workDir.resolve(file)).exists());
    }

    private static List<String> filesThatLaterSectionsNeed() {
        return Pattern.compile("~/credentials/([\\w/.]+)")
                .matcher(GuideText.page(GUIDE))
                .results()
                .map(path -> path.group(1))
                .toList();
    }

    private static GatewayClient client(InProcessGateway gateway, Path credentials) throws Exception {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build();
    }

    /** Returns the OpenSSL code blocks whose opening fence is labeled {@code tag}, as one shell script. */
    private static String script(String tag) {
        return Pattern.compile("^```" + tag + "\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(GuideText.section(GUIDE, "Create credentials with OpenSSL"))
                .results()
                .map((MatchResult block) -> block.group(1))
                .collect(Collectors.joining());
    }

    private static void run(String script, Path directory) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(script + output).isZero();
    }
}
