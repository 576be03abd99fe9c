package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.app.command.CommandResult;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.advice.EpochWaitAdvice;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the provisioning script of docs/reference/admin-api.md, and then the other commands that need only admin.json.
 */
class ProvisioningIT {
    @TempDir
    private static Path dir;

    private static Path etc;
    private static AdminCli admin;
    private static AdminCli tenant;
    private static EnrollingGateway running;

    @BeforeAll
    static void provision() throws Exception {
        etc = dir.resolve("etc");
        admin = new AdminCli(etc.resolve("admin.json"));
        tenant = new AdminCli(etc.resolve("alpha.json"));
        runScript();
    }

    @AfterAll
    static void stop() {
        Stream.ofNullable(running).forEach(EnrollingGateway::close);
    }

    private static void runScript() throws Exception {
        String script = Files.readString(Checkout.path("docs/reference/admin-api.md"))
                .replaceFirst("(?s).*```sh provision\n(.*?)```.*", "$1")
                .replace("gateway.example.org", "localhost")
                .replace("/etc/rollcall", etc.toString());
        for (String line : script.lines().toList()) {
            String[] command = line.split(" ", 2);
            switch (command[0]) {
                case "rollcall-gateway" -> {
                    CommandResult result = CommandResult.run((Object[]) (command[1] + " --dir " + etc).split(" "));
                    assertThat(result.exit()).as(result.err()).isZero();
                }
                case "systemctl" -> startUnlessRunning();
                case "rollcall" -> admin.ok(command[1]);
                default -> throw new AssertionError(line);
            }
        }
    }

    private static void startUnlessRunning() throws IOException {
        if (running == null) {
            Files.copy(
                    etc.resolve("ca.pem"),
                    Files.createDirectory(etc.resolve("gateway")).resolve("ca.pem"));
            running = new EnrollingGateway(GatewayBuilder.in(dir)
                    .certs(DevCerts.in(etc))
                    .options("--host=localhost", "--enroll-port=0")
                    .start());
            Files.writeString(
                    admin.adminFile(),
                    Files.readString(admin.adminFile())
                            .replace("https://localhost:8443", running.gateway().consoleUrl()));
        }
    }

    private static List<Object> state() throws Exception {
        List<Object> state = new ArrayList<>();
        try (Stream<Path> files = Files.list(etc)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                state.add(List.of(
                        file,
                        Files.getLastModifiedTime(file),
                        Files.readString(file).hashCode()));
            }
        }
        state.add(running.admin().record("alpha").orElseThrow());
        // A repeated run tests the tenant's file, which counts as a use of its token.
        state.add(admin.ok("api-token list --json").out().replaceAll("\"last_used_at\":[^,}]*", ""));
        List<String> actions = Pattern.compile("(create|configure)-(namespace|api-token)")
                .matcher(new AuditLines(running.gateway().dataDir()).text())
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(actions).contains("create-namespace", "configure-namespace", "create-api-token");
        state.add(actions);
        return state;
    }

    @Test
    void theScript_changesNothingTheSecondTime() throws Exception {
        assertThat(tenant.ok("namespace show alpha").out())
                .containsPattern("node-timeout +3m")
                .containsPattern("quota-nodes +500\n");
        List<Object> before = state();

        runScript();

        assertThat(state()).isEqualTo(before);
        assertThat(admin.ok("namespace create alpha --json").out()).contains("\"result\":\"unchanged\"");
    }

    @Test
    void otherArguments_areRefused_withAStableReason() {
        admin.ok("namespace create brief --set node-timeout=6s");
        assertReason(admin, "namespace create brief --set node-timeout=7s", 1, "already_exists");
        assertReason(admin, "namespace create brief --set credential-lifetime=2h", 1, "already_exists");
        String create = "api-token create alpha-admin --namespace alpha --output ";
        assertReason(admin, create + tenant.adminFile() + " --role viewer", 1, "already_exists");
        assertReason(admin, create + dir.resolve("other.json"), 1, "already_exists");
        assertReason(admin, create + dir.resolve("missing/other.json"), 74, "write_failed");
        assertThat(dir.resolve("other.json")).doesNotExist();
        assertReason(admin, "cluster leader", 2, "invalid_arguments");
        assertReason(admin, "cluster leader alpha --target other:8090", 2, "invalid_arguments");
    }

    @Test
    void i1_aTenantsFile_isPrivate_andLimitedToItsNamespace_evenIfNothingWouldChange() throws IOException {
        Path file = dir.resolve("shop.json");
        AdminCli shop = new AdminCli(file);
        admin.ok("namespace create shop --set quota-nodes=5");
        admin.ok("api-token create shop --namespace shop --output " + file);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        shop.ok("join-token create shop");
        assertReason(shop, "cluster leader alpha", 5, "not_found");
        assertReason(shop, "cluster reset alpha --reason x", 5, "not_found");
        for (String command : List.of(
                "namespace create shop",
                "namespace create alpha",
                "namespace configure shop --set quota-nodes=5",
                "api-token list")) {
            assertReason(shop, command, 1, "forbidden");
        }

        // Deleting the namespace takes the token's role away, and repeating the script must restore it.
        admin.ok("namespace delete shop --yes");
        admin.ok("namespace create shop");
        assertThat(admin.ok("api-token create shop --namespace shop --output " + file)
                        .out())
                .contains("renewed");
        shop.ok("join-token create shop");

        admin.ok("api-token revoke shop --yes");
        assertReason(admin, "api-token create shop --namespace shop --output " + file, 1, "token_revoked");
        admin.ok("api-token create shop --namespace shop --output " + dir.resolve("successor.json"));
        assertReason(admin, "api-token create shop --namespace shop --output " + file, 1, "already_exists");
    }

    @Test
    void adminJson_showsTheLeader_andResetsTheBootstrap() throws Exception {
        String name = running.newNamespace();
        assertThat(admin.run("cluster leader " + name)).isEqualTo(new AdminCli.Result(5, "no leader\n", ""));
        try (MemberChannel node = new EnrollmentClient(name)
                .enroll(running.gateway(), running.token(name, 1))
                .connect(running.gateway())) {
            NodeCalls.register(node, 1, 1);
            NodeCalls.reportLeader(node, 1, 1, 7);

            assertThat(admin.ok("cluster leader " + name).out()).matches("node 1 at \\S+, term 7\n");
            assertThat(admin.ok("cluster leader " + name + " --json")
                            .json()
                            .getFirst()
                            .at("/leader/node_id")
                            .asInt())
                    .isEqualTo(1);
            assertReason(admin, "cluster reset " + name + " --reason x", 1, "NODES_RUNNING");

            EpochWait wait = new EpochWait.Grant();
            String advice = new EpochWaitAdvice(
                            wait, new NamespaceName(name), new Bootstrap(1, null, true, false, null), Instant.EPOCH)
                    .remedy();
            assertThat(admin.ok(advice.replaceFirst(".*'rollcall ([^']*)'.*", "$1 --yes"))
                            .out())
                    .startsWith("epoch 2 started");
            assertThat(admin.run("cluster leader " + name + " --json").out())
                    .contains("\"leader\":null", "\"epoch\":2");
        }
    }

    private static void assertReason(AdminCli cli, String command, int exitCode, String reason) {
        cli.assertFails(command + " --json", exitCode, "\"reason\":\"" + reason + "\"");
    }
}
