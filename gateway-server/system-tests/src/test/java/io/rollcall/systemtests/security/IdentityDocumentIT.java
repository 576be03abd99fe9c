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

/** docs/identity.md says how to bring one's own CA and issuer: those very commands make what the gateway takes. */
@Timeout(300)
class IdentityDocumentIT {
    private static final Path DOCUMENT = Checkout.path("gateway-server/docs/identity.md");

    @TempDir
    private Path dir;

    /** Planted bugs, in the document: a thumbprint of the PEM file, another kid, no digitalSignature, no -revoke. */
    @Test
    void i2_theCommands_makeANodeThatRegisters_untilItIsRevoked() throws Exception {
        var unused = Tool.OPENSSL.path(); // The commands need it.
        Path own = Files.createDirectory(dir.resolve("own"));
        run("sh", own);

        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                .certs(DevCerts.in(own))
                .options("--config", own.resolve("gateway.yaml").toString())
                .start()) {
            try (GatewayClient client = GatewayClient.builder()
                            .target(gateway.target())
                            .credentials(NodeCredentials.fromDirectory(own.resolve("alpha/node-1")))
                            .build();
                    NodeSession session = client.register(NodeDescription.of("10.0.0.7", 5000))) {
                assertThat(session.nodeId()).isEqualTo(1);
                assertThat(session.isBootstrap()).isTrue();

                run("sh revoke", own);
                await().until(() -> catchThrowableOfType(GatewayException.class, client::nodes) != null);
                gateway.awaitLogged("alpha/node/1 is disconnected: ");
            }
        }
    }

    /** Runs all blocks of the document that are marked so, as one script. */
    private static void run(String mark, Path directory) throws IOException, InterruptedException {
        String script = Pattern.compile("^```" + mark + "\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(Files.readString(DOCUMENT))
                .results()
                .map((MatchResult block) -> block.group(1))
                .collect(Collectors.joining());
        Process shell = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(script + said).isZero();
    }
}
