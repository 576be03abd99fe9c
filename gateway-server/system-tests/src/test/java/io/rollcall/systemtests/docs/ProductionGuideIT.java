package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.MemberNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/guides/production.md and the routine tasks of the enrollment and backup guides, without OpenSSL,
 * development credentials or the setting {@code dev}.
 */
@Tag("long")
class ProductionGuideIT extends HostGuideFixture {
    private static final Pattern JOIN_TOKEN = Pattern.compile("rollcall1\\.\\S+");

    private String enrollCommand;

    ProductionGuideIT() {
        super("production.md");
    }

    @Test
    void fiveCommands_leadFromTheArchiveToARegisteredNode() throws Exception {
        MemberNode node = join(runFiveCommands());

        assertThat(node.client().nodes().nodes()).extracting(Node::id).containsExactly(1);
    }

    @Test
    void anOperatorWithOnlyAJre_canFollowTheGuide() throws Exception {
        MemberNode alpha = join(runFiveCommands());
        run("doctor");
        assertThat(run("check")).endsWith("The configuration is valid.");
        shell.run(script("create").replace("alpha", "beta"));
        MemberNode beta = join(enroll(shell.run("rollcall join-token create beta"), "beta-1"));
        replaceAdminJson();
        revokeNode();
        rotateCas();
        backUpAndRestoreIntoAnEmptyDirectory();
        upgrade();
        run("quota");

        assertThat(List.of(alpha, beta))
                .allSatisfy(node -> assertThat(node.registrations())
                        .as("the node kept its session throughout")
                        .hasSize(1));
        assertThat(skippedBlocks())
                .containsOnly("package", "image", "debian", "user", "without-root", "container", "compose");
        assertThat(skippedBlocks("backup.md")).isEmpty();
    }

    /** With "sudo -u rollcall" in root's home directory, a backup must not end up in another directory. */
    @Test
    void aCommand_staysInAWorkingDirectoryThatItCannotRead() throws Exception {
        run("install");

        String properties = shell.run("""
                mkdir -m 100 ~/private
                cd ~/private
                JAVA_OPTS=-XshowSettings:properties rollcall-gateway version
                """);

        assertThat(properties).containsPattern("user.dir = .*/private");
    }

    /** Returns the node's credentials directory. */
    private Path runFiveCommands() throws Exception {
        run("install");
        List<String> commands = script("five-commands").lines().toList();
        assertThat(commands).hasSize(5);
        shell.run(commands.get(0));
        useFreePorts();
        start("exec " + commands.get(1));
        shell.run(commands.get(2));
        enrollCommand = commands.get(4);
        return enroll(shell.run(commands.get(3)), "node");
    }

    /** Enrolls with the join token in a command's output, and returns the credentials directory. */
    private Path enroll(String output, String directory) throws Exception {
        String token =
                JOIN_TOKEN.matcher(output).results().findFirst().orElseThrow().group();
        shell.run(enrollCommand.replace("JOIN-TOKEN", token).replace("~/node", "~/" + directory));
        return shell.home().resolve(directory);
    }

    private MemberNode join(Path credentials) {
        MemberNode node = register(credentials);
        nodes.add(node);
        return node;
    }

    private void replaceAdminJson() throws Exception {
        Path admin = configFile("admin.json");
        Files.delete(admin);
        run("admin-json");
        assertThat(Files.getPosixFilePermissions(admin)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        await().untilAsserted(
                        () -> assertThat(shell.run("rollcall namespace list")).contains("alpha", "beta"));
    }

    private void revokeNode() throws Exception {
        Path credentials = enroll(shell.run("rollcall join-token create alpha"), "alpha-2");
        try (MemberNode revoked = register(credentials)) {
            shell.run(script("revoke").replace("alpha 1", "alpha 2"));
            await("the open connection to close")
                    .untilAsserted(
                            () -> assertThatThrownBy(revoked.client()::nodes).isInstanceOf(GatewayException.class));
        }
        assertThatThrownBy(() -> shell.run("rollcall enroll --credentials ~/alpha-2"))
                .hasMessageContaining("revoked");
    }

    private void rotateCas() throws Exception {
        run("rotate");
        run("add-gateway-ca");
        run("admin-json");
        Path newCa = Files.copy(shell.home().resolve("new-ca/ca.pem"), root.resolve("new-ca.pem"));
        for (String node : List.of("node", "beta-1")) {
            await("a renewal that has the new CA").untilAsserted(() -> {
                shell.run("rollcall enroll --credentials ~/" + node);
                assertThat(shell.home().resolve(node + "/ca.pem")).content().contains(Files.readString(newCa));
            });
        }
        run("switch-gateway-ca");
        await("a certificate from the new CA")
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    try (SSLSocket socket = (SSLSocket)
                            ConsoleHttp.trusting(newCa).getSocketFactory().createSocket("127.0.0.1", consolePort)) {
                        socket.startHandshake();
                    }
                });
        awaitAccepted(enroll(shell.run("rollcall join-token create beta"), "beta-2"));
    }

    private void backUpAndRestoreIntoAnEmptyDirectory() throws Exception {
        run("backup");
        assertThat(gateway.terminate()).isZero();
        shell.run("rm -r \"$DATA_DIR\"");
        assertThat(run("restore")).contains("Audit log OK");
        start();
        shell.run("rollcall enroll --credentials ~/node");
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
}
