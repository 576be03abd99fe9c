package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades an installation of another build to this one. {@code -Drollcall.upgradeFrom} names that build's release
 * archive, by an absolute path or relative to the checkout. The default is this build's own archive.
 *
 * <p>The old build's programs write all of the initial state. The test parses only output that stays compatible
 * between releases. The tenant {@code db} runs a supervised etcd cluster, and {@code web} has plain clients.
 */
@Tag("long")
@Tag("etcd")
class UpgradeIT {
    private static final String OLD = "old";
    private static final String NEW = "new";

    private final int nodePort = TestPorts.reserve();
    private final int consolePort = TestPorts.reserve();
    private final int enrollPort = TestPorts.reserve();
    private final int peerPort = TestPorts.reserve();
    private final String etcdPrefix = "/" + UUID.randomUUID();
    private final List<ChildProcess> processes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    Path dir;

    private AdminCli admin;
    private String memberToken;
    private String usedToken;
    private String usableToken;
    private String revokedToken;

    @BeforeEach
    void installBothBuilds() throws Exception {
        admin = new AdminCli(dir.resolve("config/admin.json"));
        environment.put("ROLLCALL_ADMIN", admin.adminFile().toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        // Without a cache directory, the launcher starts no background process that could outlive the test.
        environment.put("XDG_CACHE_HOME", dir.resolve("missing").toString());
        environment.put("PATH", System.getenv("PATH"));
        for (Tool tool : List.of(Tool.ETCD, Tool.ETCDCTL)) {
            environment.merge("PATH", ":" + Path.of(tool.path()).getParent(), String::concat);
        }

        String other = System.getProperty("rollcall.upgradeFrom");
        Path archive = other == null ? Distribution.archive() : Checkout.path(other);
        ShellCommand.lines(dir, "mkdir old && tar -xzf \"$1\" -C old --strip-components=1", archive);
        Files.createSymbolicLink(dir.resolve(NEW), Distribution.tree());
    }

    @AfterEach
    void killProcesses() throws IOException {
        for (ChildProcess process : processes) {
            if (process.isAlive()) {
                List<ProcessHandle> children = ProcessHandle.of(process.pid()).stream()
                        .flatMap(ProcessHandle::descendants)
                        .toList();
                process.close();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
        Files.deleteIfExists(dir.resolve(NEW));
    }

    @Test
    void theStoreClientsSupervisorsAndBackupOfAnotherBuild_workWithThisBuild() throws Exception {
        run("old/bin/rollcall-gateway init --dns-name localhost --dir config --data-dir original");
        if (GatewayBuilder.isEtcdRun()) {
            run("echo 'dev: true' >>config/gateway.yaml"); // The test's etcd has no TLS.
        }
        Files.writeString(admin.adminFile(), Files.readString(admin.adminFile()).replace(":8443", ":" + consolePort));
        ChildProcess oldGateway = serve(OLD, "original");
        createTenants();
        ChildProcess client = start("old/bin/rollcall register --credentials kept --address 127.0.0.1:5000");
        ChildProcess first = supervise(OLD, 1);
        ChildProcess second = supervise(OLD, 2);
        awaitReady("web", 1);
        eventually(() -> etcd(1, "write before-upgrade"));
        run("old/bin/rollcall-gateway backup backup.zip \"$@\"", options("original"));
        Map<String, JsonNode> state = durableState();

        oldGateway.terminate();
        ChildProcess newGateway = serve(NEW, "original");
        assertState(state);
        assertRefusals();
        assertOldCommandsWork();
        assertMembersRenew();
        awaitReady("web", 1);
        assertThat(List.of(client, first, second)).allMatch(ChildProcess::isAlive);

        // This build joins a cluster of old members, and then takes over the volume of one of them.
        ChildProcess third = supervise(NEW, 3);
        List<String> membership = etcd(1, "identity");
        assertThat(second.terminate()).isZero();
        ChildProcess upgraded = supervise(NEW, 2);
        eventually(() -> etcd(2, "write after-upgrade"));
        for (int id : List.of(1, 2, 3)) {
            eventually(() -> assertThat(etcd(id, "keys")).contains("before-upgrade", "after-upgrade"));
            assertThat(etcd(id, "identity")).isEqualTo(membership);
        }
        assertThat(List.of(first, upgraded, third)).allMatch(ChildProcess::isAlive);

        newGateway.terminate();
        Stream<String> restore = Stream.of("restore", dir.resolve("backup.zip").toString());
        BackupCommands.run(0, Stream.concat(restore, Stream.of(options("restored"))));
        serve(NEW, "restored");
        // A restore revokes the usable join tokens.
        state.entrySet()
                .removeIf(field -> field.getKey().startsWith("join-token")
                        && field.getKey().endsWith("/state"));
        assertState(state);
        assertRefusals();
        assertMembersRenew();
        assertThat(asNode("enroll", "kept").exitCode()).isZero();
        assertRefused("enroll " + usableToken, "after-restore", "join_token_revoked");
    }

    private void createTenants() throws Exception {
        run("old/bin/rollcall namespace create db --set credential-lifetime=1m");
        run("old/bin/rollcall namespace create web --bootstrap-policy when-empty --set node-timeout=2m");
        run("old/bin/rollcall api-token create tenant --namespace web --role viewer --output tenant.json");
        memberToken = createToken("db --uses 3");
        usedToken = createToken("web --uses 2");
        usableToken = createToken("web --uses 2 --node-ids 7-9");
        revokedToken = createToken("web");
        run("old/bin/rollcall join-token revoke web \"$1\" --reason leaked --yes", revokedToken);
        run("old/bin/rollcall enroll \"$1\" --credentials kept", usedToken);
        run("old/bin/rollcall enroll \"$1\" --credentials revoked", usedToken);
        run("old/bin/rollcall node revoke web 2 --reason stolen --yes");
    }

    private String createToken(String arguments) throws Exception {
        run("old/bin/rollcall join-token create " + arguments + " >token");
        return Files.readString(dir.resolve("token")).strip();
    }

    /** Returns the API's fields that neither time nor a renewal changes, by command, item and JSON pointer. */
    private Map<String, JsonNode> durableState() throws IOException {
        Map<String, JsonNode> state = new TreeMap<>();
        state.putAll(fields("api-token list", "name", "/access/namespaces", "/access/global_role", "/expires_at"));
        for (String namespace : List.of("db", "web")) {
            state.putAll(fields(
                    "namespace show " + namespace,
                    "name",
                    "/settings/credential-lifetime",
                    "/enrollment/cas/0/certificate",
                    "/bootstrap_policy",
                    "/settings/node-timeout",
                    "/epoch"));
            state.putAll(fields("join-token list " + namespace, "id", "/state", "/uses", "/max_uses", "/expires_at"));
            state.putAll(fields(
                    "node list " + namespace,
                    "identity",
                    "/state",
                    "/enrollment/key_fingerprint",
                    "/enrollment/join_token_id",
                    "/enrollment/enrolled_at"));
        }
        state.putAll(fields("node list db", "identity", "/address", "/epoch"));
        return state;
    }

    private Map<String, JsonNode> fields(String command, String key, String... pointers) throws IOException {
        Map<String, JsonNode> fields = new HashMap<>();
        for (JsonNode item : admin.ok(command + " --json").json()) {
            for (String pointer : pointers) {
                assertThat(item.at(pointer).isMissingNode())
                        .as("%s is missing from %s", pointer, item)
                        .isFalse();
                fields.put(command + ": " + item.required(key).asText() + pointer, item.at(pointer));
            }
        }
        assertThat(fields).as(command).isNotEmpty();
        return fields;
    }

    private void assertState(Map<String, JsonNode> expected) {
        eventually(() -> assertThat(durableState()).containsAllEntriesOf(expected));
    }

    private void assertRefusals() throws IOException {
        assertThat(callWithCertificate("kept").exitCode()).isZero();
        assertThat(callWithCertificate("revoked").exitCode()).isEqualTo(4);
        assertRefused("enroll", "revoked", "identity_revoked");
        assertRefused("enroll " + revokedToken, "uninvited", "join_token_revoked");
        assertRefused("enroll " + usedToken, "latecomer", "join_token_used");

        AdminCli viewer = new AdminCli(dir.resolve("tenant.json"));
        assertThat(viewer.ok("namespace list --json").json())
                .extracting(namespace -> namespace.path("name").asText())
                .containsExactly("web");
        assertThat(viewer.run("join-token create web").exitCode()).isEqualTo(1);
    }

    /** The client cannot renew a copy that lacks {@code enrollment.json}, so only the node port can refuse the call. */
    private AdminCli.Result callWithCertificate(String credentials) throws IOException {
        Path copy = Files.createTempDirectory(dir, credentials);
        for (String file : List.of("cert.pem", "key.pem", "ca.pem", "token.jwt")) {
            Files.copy(dir.resolve(credentials).resolve(file), copy.resolve(file));
        }
        return asNode("node list --target localhost:" + nodePort, copy.toString());
    }

    private void assertRefused(String command, String credentials, String reason) {
        AdminCli.Result result = asNode(command, credentials);
        assertThat(result.out() + result.err()).as(credentials).contains('"' + reason + '"');
        assertThat(result.exitCode()).isNotZero();
    }

    private AdminCli.Result asNode(String command, String credentials) {
        return AdminCli.run(command + " --json --timeout 1m", "--credentials=" + dir.resolve(credentials));
    }

    private void assertOldCommandsWork() throws Exception {
        String certificate = certificateIn("kept");
        run("old/bin/rollcall enroll --credentials kept");
        assertThat(certificateIn("kept")).isNotEqualTo(certificate);

        run("old/bin/rollcall enroll \"$1\" --credentials added", usableToken);
        assertThat(run("old/bin/rollcall node list --credentials added --format '{node_id}={address}'"))
                .containsExactly("1=127.0.0.1:5000");
        assertThat(run("old/bin/rollcall node list web --json")).anyMatch(line -> line.contains("\"node/7\""));
    }

    private void assertMembersRenew() throws IOException {
        String first = certificateIn("volume-1/credentials");
        String second = certificateIn("volume-2/credentials");
        eventually(() -> {
            assertThat(certificateIn("volume-1/credentials")).isNotEqualTo(first);
            assertThat(certificateIn("volume-2/credentials")).isNotEqualTo(second);
        });
        awaitReady("db", 1);
        awaitReady("db", 2);
    }

    private String certificateIn(String credentials) throws IOException {
        return Files.readString(dir.resolve(credentials + "/cert.pem"));
    }

    private ChildProcess serve(String build, String store) throws IOException {
        ChildProcess gateway = start(build + "/bin/rollcall-gateway serve \"$@\"", options(store));
        gateway.awaitLine("Gateway ready:");
        return gateway;
    }

    private String[] options(String store) {
        List<String> options = new ArrayList<>(List.of(
                "--config=" + dir.resolve("config/gateway.yaml"),
                "--data-dir=" + dir.resolve(store),
                "--host=localhost",
                "--port=" + nodePort,
                "--console-port=" + consolePort,
                "--enroll-port=" + enrollPort));
        if (GatewayBuilder.isEtcdRun()) {
            options.addAll(List.of(
                    "--store=etcd",
                    "--peer-port=" + peerPort,
                    "--etcd-endpoints=" + SharedEtcd.get().endpoints(),
                    "--etcd-prefix=" + etcdPrefix + "-" + store + "/",
                    "--etcd-compact=off"));
        }
        return options.toArray(String[]::new);
    }

    /**
     * Runs a member with the build's own recipe until it is ready. New members must start in the order of their IDs.
     */
    private ChildProcess supervise(String build, int id) throws IOException {
        Path volume = Files.createDirectories(dir.resolve("volume-" + id));
        ChildProcess supervisor = start(
                "env ROLLCALL_JOIN_TOKEN=\"$1\" \"$2/bin/rollcall\" run --credentials \"$3/credentials\" --volume \"$3\""
                        + " --members 1,2,3 --address \"$4:2379\""
                        + " --check \"$2/share/recipes/etcd check\" -- \"$2/share/recipes/etcd\" server",
                memberToken,
                dir.resolve(build).toString(),
                volume.toString(),
                host(id));
        awaitReady("db", id);
        return supervisor;
    }

    private void awaitReady(String namespace, int id) {
        eventually(() -> assertThat(admin.ok("node list " + namespace + " --state ready --json")
                        .json())
                .extracting(node -> node.path("node_id").asInt())
                .contains(id));
    }

    /** Calls a function of {@code servers/etcd.sh} on a member. */
    private List<String> etcd(int id, String function) throws Exception {
        return ShellCommand.lines(
                dir,
                "HOST=$1 VOLUME=$2 PATH=$3; source \"$4\"; " + function,
                host(id),
                "volume-" + id,
                environment.get("PATH"),
                Checkout.path("gateway-server/system-tests/src/test/resources/servers/etcd.sh"));
    }

    private static String host(int id) {
        return "127.71." + ProcessHandle.current().pid() % 256 + "." + id;
    }

    private ChildProcess start(String command, String... arguments) throws IOException {
        Stream<String> shell = Stream.of("sh", "-c", "cd \"$0\" && exec " + command, dir.toString());
        ChildProcess process =
                ChildProcess.command(Stream.concat(shell, Stream.of(arguments)).toList(), environment);
        processes.add(process);
        return process;
    }

    private List<String> run(String command, String... arguments) throws Exception {
        ChildProcess process = start(command, arguments);
        assertThat(process.exitCode())
                .as("%s printed: %s", command, process.lines())
                .isZero();
        return process.lines();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofSeconds(1)).untilAsserted(assertion);
    }
}
