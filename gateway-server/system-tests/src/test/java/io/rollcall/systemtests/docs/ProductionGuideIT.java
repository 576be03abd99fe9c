package io.rollcall.systemtests.docs;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.MemberNode;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guides/production.md with the archive. Each {@code sh} block of the guide has a name, by which the test
 * runs it. The blocks run as written, except that directories move below a temporary one, and the gateway listens on
 * free loopback ports and requests frequent heartbeats.
 */
class ProductionGuideIT {
    private static final String HOST = "gateway.example.org";
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```sh *(\\S*)\n(.*?)^ *```");
    private static final List<String> DIRECTORIES =
            List.of("/opt/rollcall", "/etc/rollcall", "/var/lib/rollcall", "/var/backups/rollcall");

    @TempDir
    private Path root;

    private final Set<String> executed = new HashSet<>();
    private final List<MemberNode> nodes = new ArrayList<>();
    private Map<String, String> blocks;
    private OperatorShell shell;
    private ProductionPki pki;
    private ChildProcess gateway;
    private int port;

    @BeforeEach
    void prepareHost() throws IOException {
        blocks = BLOCK.matcher(Files.readString(Checkout.path("docs/guides/production.md")))
                .results()
                .collect(toMap(block -> block.group(1), block -> block.group(2)));
        shell = new OperatorShell(root, HOST);
        pki = new ProductionPki(shell.home().resolve("credentials"));
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        for (String directory : DIRECTORIES) {
            Path created = Files.createDirectories(Path.of(root + directory));
            Files.setPosixFilePermissions(created, PosixFilePermissions.fromString("rwxr-x---"));
        }
        Files.copy(
                Distribution.archive(),
                shell.home().resolve(Distribution.archive().getFileName()));
    }

    @AfterEach
    void stop() {
        nodes.forEach(MemberNode::close);
        if (gateway != null) {
            gateway.close();
        }
    }

    @Test
    void anOperatorWithOnlyAJre_canInstallAGatewayAndMakeABackup() throws Exception {
        installAndStart();
        join("alpha", 1);
        assertThat(run("backup")).contains("1 node,");
    }

    @Test
    @Tag("long")
    void anOperatorWithOnlyAJre_canFollowTheGuide() throws Exception {
        installAndStart();
        MemberNode alpha = join("alpha", 1);
        addTenant();
        MemberNode beta = join("beta", 1);
        revokeNode();
        rotateCas(alpha);
        MemberNode afterBackup = backUpAndRestore();
        upgrade();

        assertThat(List.of(alpha, beta)).allSatisfy(node -> assertThat(node.registrations())
                .as("the node kept its session throughout")
                .hasSize(1));
        assertThat(afterBackup.registrations()).hasSize(2);
        assertThat(blocks.keySet()).filteredOn(name -> !executed.contains(name)).containsOnly("debian", "user");
    }

    /** With "sudo -u rollcall" in root's home directory, a backup must not end up in another directory. */
    @Test
    @Tag("long")
    void aCommand_staysInAWorkingDirectoryThatItCannotRead() throws Exception {
        run("install");

        String properties = shell.run("""
                mkdir -m 100 ~/private
                cd ~/private
                JAVA_OPTS=-XshowSettings:properties rollcall-gateway version
                """);

        assertThat(properties).containsPattern("user.dir = .*/private");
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

    private void revokeNode() throws Exception {
        Path credentials = pki.issueNode("alpha", 2);
        try (MemberNode revoked = register(credentials)) {
            pki.revokeNode("alpha", 2);
            assertThat(run("revoke")).isEqualTo("node 2 removed");
            awaitRefused(credentials, "the certificate is revoked");
            await("the open connection to close").untilAsserted(() -> assertThatThrownBy(revoked.client()::nodes)
                    .hasMessageContaining("revoked"));
        }
        assertThat(nodes.get(0).client().nodes().nodes()).extracting(Node::id).containsExactly(1);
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
        assertThat(run("restore")).contains("Audit log OK");
        start();
        return late;
    }

    /** Upgrades to a copy of the same version, because no other version is available. */
    private void upgrade() throws Exception {
        Path copy = shell.home().resolve("rollcall-NEW");
        Files.createSymbolicLink(copy, Path.of(root + "/opt/rollcall/current"));
        shell.run("tar -chf - -C ~ rollcall-NEW | gzip -1 > ~/rollcall-NEW.tar.gz");
        run("upgrade");
        restart();
        assertThat(ProcessHandle.of(gateway.pid())
                        .orElseThrow()
                        .info()
                        .commandLine()
                        .orElseThrow())
                .contains("rollcall-NEW/");
    }

    /** Starts the gateway, and waits until every node has sent a heartbeat. The start must cause no warning. */
    private void start() throws Exception {
        gateway = shell.start(script("serve"));
        gateway.awaitLine("Gateway ready:");
        assertThat(gateway.lines()).noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
        nodes.forEach(node -> node.awaitHeartbeat(node.client()));
    }

    private void restart() throws Exception {
        assertThat(gateway.terminate()).isZero();
        start();
    }

    private String run(String block) throws Exception {
        return shell.run(script(block));
    }

    private String script(String block) {
        executed.add(block);
        String script = blocks.get(block)
                .replace("VERSION", Distribution.VERSION)
                .replace("-DATE", "-" + LocalDate.now())
                .replace("host: 0.0.0.0", "host: 127.0.0.1\nheartbeat-interval: 500ms\nsuspect-after: 1m")
                .replace("8090", Integer.toString(port))
                .replace("console-port: 8443", "console-port: 0");
        for (String directory : DIRECTORIES) {
            script = script.replace(directory, root + directory);
        }
        return script;
    }

    private MemberNode join(String tenant, int id) throws IOException {
        MemberNode node = register(pki.issueNode(tenant, id));
        nodes.add(node);
        return node;
    }

    private MemberNode register(Path credentials) {
        return new MemberNode(clientBuilder(), credentials, NodeDescription.of("10.0.0.1", 5000));
    }

    private GatewayClientBuilder clientBuilder() {
        return GatewayClient.builder().target("127.0.0.1:" + port).serverName(HOST);
    }

    private void listNodes(Path credentials) {
        try (GatewayClient client = clientBuilder()
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build()) {
            client.nodes();
        }
    }

    private void awaitAccepted(Path credentials) {
        await().ignoreExceptionsInstanceOf(GatewayException.class).untilAsserted(() -> listNodes(credentials));
    }

    private void awaitRefused(Path credentials, String reason) {
        await().untilAsserted(
                        () -> assertThatThrownBy(() -> listNodes(credentials)).hasMessageContaining(reason));
    }
}
