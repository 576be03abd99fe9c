package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClientCases;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.GrpcLogLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the Java client and the command line do not lend root's rights to the owner of a directory. */
@ExtendWith(GrpcLogLevel.class)
@Tag("e2e")
class RootIT {
    private static final String REFUSAL = "belongs to user nobody";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private String token;
    private Path volume;
    private Path node;

    @TempDir
    private Path dir;

    @BeforeEach
    void enrollAsRoot() throws Exception {
        Tool.requireRoot("giving files to another user");
        EnrollingGateway admin = new EnrollingGateway(EXTENSION.gateway());
        token = admin.token(admin.newNamespace(), 1).format();
        volume = dir.resolve("volume");
        node = volume.resolve("node");
        enroll(node);
    }

    static Stream<Arguments> directories() throws IOException {
        return ClientCases.rows("directories-as-root").map(row -> Arguments.of(row[0], row[1]));
    }

    @ParameterizedTest
    @CsvSource({"true, renewed", "give -R ., read", "ln -sf ../../private/key.pem .; give -R ., refused"})
    void theLibrary_onlyReadsAnotherUsersDirectory(String command, String outcome) throws Exception {
        eachDirectory_hasItsOutcome(command, outcome);
    }

    @ParameterizedTest
    @MethodSource("directories")
    void eachDirectory_hasItsOutcome(String command, String outcome) throws Exception {
        shell("cd volume/node; rm bundle.pem; cp -a . ../../private; " + command);
        List<Path> before = tree();

        if (outcome.equals("refused")) {
            assertThatThrownBy(this::call).hasMessageContaining("root does not follow the link");
        } else {
            call();
        }

        if (outcome.equals("read")) {
            assertThatThrownBy(() -> enroll(node)).hasMessageContaining(REFUSAL);
        }
        AdminCli.Result listed = AdminCli.run("node list --timeout 60s --credentials", node.toString());
        if (outcome.equals("renewed")) {
            assertThat(listed.exitCode()).as(listed.err()).isZero();
            assertThat(node.resolve("bundle.pem")).exists();
        } else {
            assertThat(listed.err()).contains(REFUSAL);
            assertThat(tree()).isEqualTo(before);
        }
    }

    @Test
    void theLibrary_createsNothingInAnotherUsersDirectory() throws Exception {
        shell("give volume");
        Path missing = volume.resolve("new");

        assertThatThrownBy(() -> enroll(missing)).hasMessageContaining(REFUSAL);
        assertThatThrownBy(() -> EpochFile.in(missing)).hasMessageContaining(REFUSAL);
        assertThat(missing).doesNotExist();
    }

    @Test
    void aRelay_createsNoSocketInAnotherUsersDirectory() throws Exception {
        shell("mkdir sockets; give sockets");

        AdminCli.Result relay = AdminCli.run("xds relay", "--credentials=" + node, "--socket=" + dir + "/sockets/xds");

        assertThat(relay.err()).contains(REFUSAL);
        assertThat(dir.resolve("sockets")).isEmptyDirectory();
    }

    @Test
    void theAdviceForClientFiles_worksInRootsPrivateDirectory() throws Exception {
        Credential ca = CertificateAuthority.selfSigned(CertificateSpec.authority("CN=cluster"), Clock.systemUTC())
                .credential();
        Files.writeString(volume.resolve("rollcall-ca.pem"), ca.keyPem() + ca.certificatePem());
        shell("mkdir volume/rollcall-tls; touch volume/rollcall-tls/allow-clients; give -R volume; mkdir -m 1777 tmp");
        Path output = dir.resolve("tmp/the shop's $files");

        follow(AdminCli.run("volume client-files --user shop", volume.toString(), output.toString()));

        assertThat(Files.getOwner(output.resolve("key.pem")).getName()).isEqualTo("nobody");
    }

    @ParameterizedTest
    @CsvSource({
        "nobody, status --credentials, volume/node, empty",
        "nobody, doctor --credentials, volume/node, ok    renewal",
        "nobody, enroll --credentials, volume/node, renewed node/1",
        "54321, enroll --credentials, volume/node, renewed node/1",
        "nobody, volume rejoin --yes, volume, start the service"
    })
    void theAdvice_succeedsAsTheOwner(String owner, String command, String path, String output) throws Exception {
        shell("chown -hR " + owner + " volume");

        assertThat(follow(AdminCli.run(command, dir.resolve(path).toString()))).contains(output);
    }

    /** Runs the command that a refusal prints, in a working directory that only root can read. */
    private String follow(AdminCli.Result refused) throws Exception {
        assertThat(refused.err()).contains("as that user: ");
        // The checkout may be in a private home directory.
        shell("cp -R '" + Distribution.tree() + "' installed; chmod -R a+rX installed; chmod 755 .; mkdir -m 700 home");
        return shell("PATH=$PWD/installed/bin:$PATH:/usr/sbin; cd home; "
                + refused.err().split("as that user: ", 2)[1]);
    }

    private void enroll(Path directory) {
        GatewayClient.builder()
                .enroll(token, directory)
                .deadline(TIMEOUT)
                .build()
                .close();
    }

    private void call() {
        try (GatewayClient client = GatewayClient.builder()
                .target(EXTENSION.gateway().target())
                .credentials(NodeCredentials.fromDirectory(node))
                .deadline(TIMEOUT)
                .build()) {
            client.stats();
        }
    }

    private List<Path> tree() throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.sorted().toList();
        }
    }

    private String shell(String command) throws Exception {
        String script = "give() { chown -h nobody \"$@\"; }; cd \"$0\"; " + command;
        try (ChildProcess shell = ChildProcess.command(List.of("sh", "-ec", script, dir.toString()), Map.of())) {
            assertThat(shell.exitCode()).as("%s: %s", command, shell.lines()).isZero();
            return String.join("\n", shell.lines());
        }
    }
}
