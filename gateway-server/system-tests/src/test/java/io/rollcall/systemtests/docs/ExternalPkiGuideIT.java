package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.Node;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.MemberNode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Follows the instructions for a host in docs/guides/identity.md. */
@Tag("long")
class ExternalPkiGuideIT extends HostGuideFixture {
    private ProductionPki pki;

    ExternalPkiGuideIT() {
        super("identity.md", "Run the gateway on a host");
    }

    @Test
    void anOperatorWithOnlyAJre_canFollowTheGuide() throws Exception {
        pki = new ProductionPki(shell.home().resolve("credentials"));
        installAndStart();
        MemberNode alpha = join("alpha", 1);
        addTenant();
        MemberNode beta = join("beta", 1);
        applyTenant();
        revokeNode();
        rotateCas(alpha);
        MemberNode afterBackup = backUpAndRestore();

        assertThat(List.of(alpha, beta))
                .allSatisfy(node -> assertThat(node.registrations())
                        .as("the node kept its session throughout")
                        .hasSize(1));
        assertThat(afterBackup.registrations()).hasSize(2);
        assertThat(skippedBlocks()).isEmpty();
    }

    private void installAndStart() throws Exception {
        pki.issueGatewayCertificate(HOST);
        pki.addTenant("alpha");
        run("install");
        run("configure");
        start();
        run("doctor");
    }

    private void addTenant() throws Exception {
        pki.addTenant("beta");
        run("add-tenant");
        awaitAccepted(pki.issueOperator("beta"));
        assertThat(run("list-beta").lines()).singleElement().asString().startsWith("NODE");
    }

    private void applyTenant() throws Exception {
        pki.addTenant("gamma");
        writeAdminFile();
        Files.writeString(configFile("namespaces.yaml"), """
                namespaces:
                  gamma:
                    trust-bundle: ../../credentials/gamma/ca.pem
                    jwks: ../../credentials/gamma/jwks.json
                    issuer: https://issuer.gamma.example
                """);
        assertThat(run("apply")).contains("gamma", "created");
        awaitAccepted(pki.issueOperator("gamma"));
    }

    private void writeAdminFile() throws Exception {
        Path ca = shell.home().resolve("credentials/gateway/ca.pem");
        HttpClient http =
                HttpClient.newBuilder().sslContext(ConsoleHttp.trusting(ca)).build();
        ConsoleHttp console = new ConsoleHttp(http, "https://localhost:" + consolePort);
        console.signIn("admin", shell.run("cat \"$DATA_DIR/console-admin-password\""));
        Map<String, String> fields = Map.of(
                "url", "https://" + HOST + ":" + consolePort,
                "ca", Files.readString(ca),
                "token", console.addToken("apply", "administrator"));
        new ObjectMapper().writeValue(configFile("admin.json").toFile(), fields);
    }

    private void revokeNode() throws Exception {
        Path credentials = pki.issueNode("alpha", 2);
        try (MemberNode revoked = register(credentials)) {
            pki.revokeNode("alpha", 2);
            assertThat(run("revoke")).endsWith("node/2 evicted");
            awaitRefused(credentials, "the certificate is revoked");
            await("the open connection to close")
                    .untilAsserted(
                            () -> assertThatThrownBy(revoked.client()::nodes).hasMessageContaining("revoked"));
        }
        assertThat(nodes.getFirst().client().nodes().nodes())
                .extracting(Node::id)
                .containsExactly(1);
    }

    private void rotateCas(MemberNode alpha) throws Exception {
        Path notRenewed = pki.issueNode("alpha", 3);
        pki.replaceAuthority("alpha", "alpha/new");
        run("add-ca");
        awaitAccepted(pki.issueOperator("alpha"));

        pki.issueGatewayCertificate(HOST);
        run("renew");
        restart();
        awaitAccepted(notRenewed);
        awaitRefused(shell.home().resolve("credentials/alpha/node-2"), "the certificate is revoked");

        pki.issueNode("alpha", 1);
        run("remove-ca");
        awaitRefused(notRenewed, "check the certificate's CA");
        alpha.awaitHeartbeat(alpha.client());
    }

    /** Returns a node that registered after the backup. */
    private MemberNode backUpAndRestore() throws Exception {
        run("backup");
        MemberNode late = join("beta", 2);
        assertThat(gateway.terminate()).isZero();
        assertThat(run("restore")).contains("The previous store and its audit log are now in", "Audit log OK");
        start();
        return late;
    }

    private MemberNode join(String tenant, int id) throws IOException {
        MemberNode node = register(pki.issueNode(tenant, id));
        nodes.add(node);
        return node;
    }
}
