package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Main;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClientCases;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens an enrolled directory in each state of {@code client-cases.txt}, with the Java client and the command line. */
class DirectoryRepairIT {
    private static final IdentityName NODE = IdentityName.node(7);
    private static final Result OK = new Result("", false);

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private final EnrollingGateway admin = new EnrollingGateway(EXTENSION.gateway());
    private final Map<String, String> variables = new HashMap<>();
    private String namespace;
    private Path node;
    private boolean isMounted;

    /** A token that would give a new node another id. */
    private JoinToken token;

    @TempDir
    private Path dir;

    private record Result(String error, boolean isTransient) {}

    private enum Caller {
        JAVA,
        JAVA_WITH_TOKEN,
        CLI,
        CLI_WITH_TOKEN
    }

    static Stream<Arguments> states() throws IOException {
        return ClientCases.rows("directory-states")
                .flatMap(row -> Stream.of(Caller.values()).map(caller -> Arguments.of(caller, row[0], row[1], row[2])));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cp -RL . ../copy", "mkdir ../copy; cp key.pem ca.pem enrollment.json ../copy"})
    void aCopy_isRepaired(String command) throws Exception {
        eachState_hasItsOutcome(Caller.JAVA, "-", command, "repaired");
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("states")
    void eachState_hasItsOutcome(Caller caller, String history, String command, String outcome) throws Exception {
        prepare(history, command);
        Map<Path, String> before = tree();

        Result result = call(caller);

        if (outcome.equals("repaired")
                || (outcome.equals("token") && caller.name().endsWith("TOKEN"))) {
            assertThat(result).isEqualTo(OK);
            assertIntact();
            assertThat(Files.readString(node.resolve("cert.pem"))).isNotIn(before.values());
            assertThat(node.resolve("key.pem")).hasContent(before.get(node.resolve("key.pem")));
        } else if (caller == Caller.CLI_WITH_TOKEN && history.equals("expired read-only")) {
            // The other callers wait for this very command to renew the directory.
            assertThat(result.error()).contains("have expired, and this user cannot write to");
        } else {
            assertThat(tree()).isEqualTo(before);
            assertThat(result.isTransient()).as(result.error()).isEqualTo(outcome.equals("transient"));
            switch (outcome) {
                case "unchanged" -> assertThat(result).isEqualTo(OK);
                case "transient", "token" -> assertThat(result).isNotEqualTo(OK);
                default -> assertThat(result.error()).contains(outcome);
            }
        }
        if (!outcome.equals("token")) {
            assertThat(new JoinTokenFacade(admin.admin()).all(namespace))
                    .map(JoinTokenRecord::uses)
                    .containsExactlyInAnyOrder(1, 1, 0);
        }
    }

    @Tag("long")
    @RepeatedTest(10)
    void severalClients_repairOneCopyConcurrently() throws Exception {
        prepare("-", "cp -RL . ../copy");
        List<CompletableFuture<Result>> calls = Stream.of(Caller.JAVA, Caller.JAVA, Caller.JAVA, Caller.JAVA_WITH_TOKEN)
                .map(caller -> CompletableFuture.supplyAsync(() -> call(caller), task -> new Thread(task).start()))
                .toList();

        assertThat(calls).map(CompletableFuture::join).containsOnly(OK);
        assertIntact();
    }

    @Test
    @Tag("long")
    void aCopyInAContainerImage_isRepaired() throws Exception {
        Tool.requireRoot("mounting an overlay");
        prepare("-", "cp -RL . ../copy");
        shell("""
                cd ..; mkdir top; mount -t tmpfs tmpfs top; trap 'umount -l top' EXIT; mkdir top/upper top/work
                mount -t overlay -o lowerdir=copy,upperdir=top/upper,workdir=top/work overlay copy
                """);
        isMounted = true;

        assertThat(call(Caller.JAVA)).isEqualTo(OK);
        assertIntact();
    }

    @Test
    @Tag("long")
    void keep_repairsTheDirectory_atItsStartAndWhileItRuns() throws Exception {
        prepare("-", "cp -RL . ../copy");
        try (ChildProcess keep = EXTENSION.gateway().commandLine(node, "enroll", "--keep")) {
            keep.awaitText("already enrolled");
            assertIntact();
            shell("rm current cert.pem");
            keep.awaitText("renewed node/7");
            assertIntact();
        }
    }

    @Test
    void doctor_namesTheDamage() throws Exception {
        prepare("outage", ": > cert.pem");
        assertThat(rollcall("doctor").error()).containsPattern("WARN .* needs a renewal: .*cert.pem");
    }

    private void prepare(String history, String command) throws Exception {
        namespace = admin.newNamespace();
        node = dir.resolve("node");
        Enrollment.in(dir.resolve("other"), JvmSetup.TIMEOUT)
                .enroll(admin.token(namespace, "node/8").format());
        Enrollment enrollment = Enrollment.in(node, JvmSetup.TIMEOUT);
        enrollment.enroll(admin.token(namespace, "node/7").format());
        variables.put("OLD", EnrolledFiles.current(node).toString());
        enrollment.renewAt(List.of());
        variables.put("NEW", EnrolledFiles.current(node).toString());
        variables.put("OTHER", "../other");
        token = admin.token(namespace, 1);
        for (String event : history.split(" ", -1)) {
            cause(event);
        }
        shell(command);
        if (Files.exists(dir.resolve("copy"))) {
            node = dir.resolve("copy");
            shell("rm -r ../node");
        }
        if (history.contains("read-only")) {
            Tool.requireRoot("mounting a directory read-only");
            shell("mount -o bind,ro \"$0\" \"$0\"");
            isMounted = true;
        }
    }

    private void cause(String event) throws Exception {
        switch (event) {
            case "expired" -> EnrolledFiles.expire(node);
            case "revoked" -> admin.revoke(namespace, NODE);
            case "forgotten" -> admin.forget(namespace, NODE);
            case "rotated" -> {
                new NamespaceFacade(admin.admin()).rotateCa(EnrollingGateway.ADMIN, namespace, false);
                new NamespaceFacade(admin.admin()).forceRotation(EnrollingGateway.ADMIN, namespace);
                new NamespaceFacade(admin.admin()).forceRotation(EnrollingGateway.ADMIN, namespace);
            }
            case "outage" -> {
                EnrolledFiles.setEnrollAddress(node, "localhost:1");
                token = new JoinToken(List.of(new HostPort("localhost", 1)), namespace, token.pin(), token.secret());
            }
            default -> assertThat(event).isIn("-", "read-only");
        }
    }

    @AfterEach
    void unmount() throws Exception {
        if (isMounted) {
            shell("cd /; umount \"$0\"");
        }
    }

    private void shell(String command) throws Exception {
        try (ChildProcess shell =
                ChildProcess.command(List.of("sh", "-ec", "cd \"$0\"; " + command, node.toString()), variables)) {
            assertThat(shell.exitCode()).as("%s", shell.lines()).isZero();
        }
    }

    private Result call(Caller caller) {
        return switch (caller) {
            case JAVA -> call(GatewayClient.builder().credentials(NodeCredentials.fromDirectory(node)));
            case JAVA_WITH_TOKEN -> call(GatewayClient.builder().enroll(token.format(), node));
            case CLI -> rollcall("node list");
            case CLI_WITH_TOKEN -> {
                Result enrolled = rollcall("enroll " + token.format());
                yield enrolled.equals(OK) ? rollcall("node list") : enrolled;
            }
        };
    }

    private static Result call(GatewayClientBuilder builder) {
        try (GatewayClient client = builder.deadline(JvmSetup.TIMEOUT).build()) {
            client.stats();
            return OK;
        } catch (GatewayException e) {
            return new Result(e.getMessage(), e.isTransient());
        } catch (CredentialsException | IllegalStateException e) {
            return new Result(e.getMessage(), e instanceof EnrollmentException failure && failure.isTransient());
        }
    }

    private Result rollcall(String command) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        Stream<String> options = Stream.of("--timeout=60s", "--credentials=" + node);
        int exit = Main.run(
                out,
                out,
                Stream.concat(Stream.of(command.split(" ", -1)), options).toArray(String[]::new));
        return exit == 0 ? OK : new Result(output.toString(), exit == 3);
    }

    private void assertIntact() throws IOException {
        assertThat(node.resolve("current")).isSymbolicLink();
        for (String name : List.of("cert.pem", "token.jwt", "ca.pem", "bundle.pem", "enrollment.json")) {
            assertThat(Files.readSymbolicLink(node.resolve(name))).isEqualTo(Path.of("current", name));
            assertThat(node.resolve(name)).isNotEmptyFile();
        }
        assertThat(node.resolve("enrollment.json")).content().contains("\"node/7\"");
    }

    private Map<Path, String> tree() throws IOException {
        Map<Path, String> tree = new HashMap<>();
        try (Stream<Path> files = Files.walk(node)) {
            for (Path file : files.toList()) {
                tree.put(file, Files.isRegularFile(file) ? Files.readString(file) : "");
            }
        }
        return tree;
    }
}
