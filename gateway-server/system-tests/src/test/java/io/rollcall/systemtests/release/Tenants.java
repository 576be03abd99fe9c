package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.StoredFixtures;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the users of the old release have set up, and their running nodes. The old programs write every file.
 *
 * <pre>
 *   db        a supervised etcd cluster, whose credentials are renewed during the test
 *   ml-web    a team's namespace, with a Java node, a Python node, a revoked node and join tokens in each state
 *   partner   an external CA, with a node and a blocked certificate
 *   lab       an incident that is over, and a mute
 * </pre>
 */
final class Tenants {
    private static final List<String> WITH_LIVE_NODES = List.of("db", "ml-web", "partner");

    /** Matches the fields of the API that may change although nothing was lost. */
    private static final Pattern VOLATILE = Pattern.compile(String.join(
            "|",
            // These change with time or with a renewal.
            ".*/(last_seen|last_used_at|renewed_at|certificate_expires_at)",
            // These describe only the running gateway.
            "/security/(credentials|refusals).*|.*/(leader_claim|issues).*",
            // On a slow machine, a node can be suspected for a moment, and etcd can elect another leader.
            ".*/(revision|since|term|leader|leader_since)(/.*)?|/namespaces db nodes/.*/metadata/.*"));

    private static final String PYTHON_NODE = """
            from rollcall import GatewayClient
            with GatewayClient() as client:
                member = client.join("127.0.0.1", 5003)
                with member.start():
                    pass
                member.wait_for_end()
            """;

    final AdminCli admin;
    final SupervisedEtcd database;

    private final TwoBuilds builds;
    private final HttpClient http;
    private final String consoleUrl;
    private final ApiClient api;
    private final List<ChildProcess> nodes = new ArrayList<>();
    private String usedToken;
    private String usableToken;
    private String revokedToken;

    /** Sets everything up at the running gateway of the first host. */
    Tenants(TwoBuilds builds) throws Exception {
        this.builds = builds;
        admin = new AdminCli(builds.path("config/admin.json"));
        JsonNode file = new ObjectMapper().readTree(admin.adminFile().toFile());
        consoleUrl = file.get("url").asString();
        http = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(builds.path("config/ca.pem")))
                .build();
        api = new ApiClient(http, consoleUrl, file.get("token").asString());

        ChildProcess crashing = startLab();
        createTeam();
        createPartner();
        admin.ok("namespace create db --set credential-lifetime=1m");
        database = new SupervisedEtcd(builds, this);
        finishIncident(crashing);
    }

    private ChildProcess startLab() throws Exception {
        admin.ok(
                "namespace create lab --bootstrap-policy when-empty --set heartbeat-interval=1s --set node-timeout=5s");
        return startPython("lab", createToken("lab"));
    }

    private void finishIncident(ChildProcess crashing) throws Exception {
        awaitReady("lab", 1);
        crashing.kill();
        eventually(() -> assertThat(api.ok("GET /namespaces/lab/incidents").get("incidents"))
                .isNotEmpty());
        eventually(() -> admin.ok("node remove lab 1 --yes")); // This is refused until the lease has expired.
        eventually(() -> assertThat(api.ok("GET /namespaces/lab/incidents")
                        .at("/incidents/0/end")
                        .isString())
                .isTrue());
        admin.ok("cluster mute lab --for 1h --reason upgrade");
    }

    private void createTeam() throws Exception {
        admin.ok("team create ml --max-namespaces 3");
        admin.ok("namespace create ml-web --bootstrap-policy when-empty --set quota-nodes=17");
        builds.run("old/bin/rollcall api-token create tenant --team ml --role viewer --output tenant.json");
        admin.ok("api-token create leaked --namespace ml-web --output " + builds.path("leaked.json"));
        admin.ok("api-token revoke leaked --yes");
        JsonNode account = api.ok("POST /accounts", "{'user': 'anna', 'role': 'operator', 'teams': ['ml']}");
        assertThat(signIn(account.get("secret").asString())).isEqualTo(303);

        usedToken = createToken("ml-web --uses 3");
        usableToken = createToken("ml-web --uses 2 --node-ids 7-9");
        revokedToken = createToken("ml-web");
        admin.ok("join-token revoke ml-web " + revokedToken + " --reason leaked --yes");
        builds.run("old/bin/rollcall enroll \"$1\" --credentials kept", usedToken);
        builds.run("old/bin/rollcall enroll \"$1\" --credentials revoked", usedToken);
        nodes.add(builds.start("old/bin/rollcall register --credentials kept --address 127.0.0.1:5000"));
        nodes.add(startPython("python", usedToken));
        awaitReady("ml-web", 1);
        awaitReady("ml-web", 3);
        admin.ok("node revoke ml-web 2 --reason stolen --yes");
    }

    private void createPartner() throws Exception {
        DevCerts certs = DevCerts.in(builds.path("external"));
        certs.issue(NodeRange.of("partner", 1, 2));
        builds.run(
                "old/bin/rollcall namespace apply -f \"$1\"",
                certs.configuration().toString());
        for (int id : List.of(1, 2)) {
            Path trusted = certs.namespace("partner").nodeDirectory(id).resolve("ca.pem");
            Files.copy(builds.path("config/ca.pem"), trusted, StandardCopyOption.REPLACE_EXISTING);
        }
        String serial = certs.namespace("partner")
                .node(2)
                .credential()
                .certificate()
                .getSerialNumber()
                .toString(16);
        api.ok(
                "POST /certificates/block",
                "{'member': 'partner/node/2', 'serial': '" + serial + "', 'reason': 'lost'}");
        nodes.add(builds.start(
                "old/bin/rollcall register --credentials external/partner/node-1 --address 127.0.0.1:5001"
                        + " --target \"$1\"",
                builds.targets()));
        awaitReady("partner", 1);
    }

    private ChildProcess startPython(String credentials, String token) throws IOException {
        return builds.start(
                "env ROLLCALL_CREDENTIALS=\"$1\" ROLLCALL_JOIN_TOKEN=\"$2\" /usr/bin/python3 -B -c \"$3\"",
                credentials,
                token,
                PYTHON_NODE);
    }

    String createToken(String arguments) {
        return admin.ok("join-token create " + arguments).out().strip();
    }

    /** Signs in as the team's operator. With a one-time password, this also sets {@link ConsoleHttp#PASSWORD}. */
    private int signIn(String password) throws Exception {
        return new ConsoleHttp(http, consoleUrl).signIn("anna", password);
    }

    /** Returns the API's responses by path. */
    JsonNode state() throws Exception {
        ObjectNode state = JsonNodeFactory.instance.objectNode();
        List<String> paths = new ArrayList<>(
                List.of("/teams", "/accounts", "/api-tokens", "/security", "/namespaces/lab/incidents"));
        for (String namespace : List.of("db", "ml-web", "partner", "lab")) {
            String path = "/namespaces/" + namespace;
            paths.addAll(List.of(path, path + "/nodes"));
            if (!namespace.equals("partner")) {
                paths.add(path + "/join-tokens");
            }
        }
        for (String path : paths) {
            JsonNode response = api.ok("GET " + path);
            if (response.get("incidents") instanceof ArrayNode periods) {
                // Each restart adds a period in which no gateway was running.
                periods.removeIf(period -> period.get("cause").asString().equals("not_observed"));
            }
            state.set(path.replace('/', ' ').strip(), response);
        }
        return state;
    }

    /**
     * Asserts that the gateway of the first host has everything from an earlier {@link #state}, and still acts on it.
     * That state includes when each node joined, so no node has lost its session.
     *
     * @param mayDiffer matches the JSON pointers of further fields that may have changed
     */
    void assertWhole(JsonNode before, String mayDiffer) throws Exception {
        eventually(() -> {
            JsonNode after = state();
            assertThat(StoredFixtures.lost(before, after))
                    .filteredOn(field -> !VOLATILE.matcher(field).matches() && !field.matches(mayDiffer))
                    .map(field -> field + ": " + before.at(field) + " is now " + after.at(field))
                    .isEmpty();
        });
        awaitHeartbeats();
        assertThat(nodes).allMatch(ChildProcess::isAlive);
        database.assertRunning();
        assertAccess();
    }

    /** A node that has not reconnected yet is listed as ready too, until its lease expires. */
    private void awaitHeartbeats() {
        Instant start = Instant.now();
        for (String namespace : WITH_LIVE_NODES) {
            eventually(() -> assertThat(
                            admin.ok("node list " + namespace + " --json").json())
                    .filteredOn(node -> node.has("last_seen"))
                    .isNotEmpty()
                    .allMatch(node ->
                            Instant.parse(node.get("last_seen").asString()).isAfter(start)));
        }
    }

    /** Verifies the audit log in a data directory, and returns the namespaces in which it records an expired lease. */
    List<String> expiredLeases(Path dataDir) throws Exception {
        builds.run("new/bin/rollcall-gateway audit verify \"$1\"", dataDir.toString());
        return builds.run("new/bin/rollcall-gateway audit export \"$1\"", dataDir.toString()).stream()
                .filter(line -> line.contains("\"ended\":\"expired\""))
                .map(line -> line.replaceFirst(".*\"namespace\":\"([^\"]*)\".*", "$1"))
                .toList();
    }

    private void assertAccess() throws Exception {
        assertThat(callWithCertificate("kept").exitCode()).isZero();
        assertThat(callWithCertificate("revoked").exitCode()).isEqualTo(4);
        assertThat(callWithCertificate("external/partner/node-1").exitCode()).isZero();
        assertThat(callWithCertificate("external/partner/node-2").exitCode()).isEqualTo(4);
        assertRefused("enroll", "revoked", "identity_revoked");
        assertRefused("enroll " + revokedToken, "uninvited", "join_token_revoked");
        assertRefused("enroll " + usedToken, "latecomer", "join_token_used");

        assertThat(signIn(ConsoleHttp.PASSWORD)).isEqualTo(303);
        assertThat(new AdminCli(builds.path("leaked.json"))
                        .run("namespace list")
                        .exitCode())
                .isEqualTo(4);
        AdminCli viewer = new AdminCli(builds.path("tenant.json"));
        assertThat(viewer.ok("namespace list --json").json())
                .extracting(namespace -> namespace.path("name").asString())
                .containsExactly("ml-web");
        assertThat(viewer.run("join-token create ml-web").exitCode()).isEqualTo(1);
    }

    /** Uses the CA that the old gateway has encrypted, and the old command line. This enrolls another node. */
    void assertOldCommandsWork() throws Exception {
        Path certificate = builds.path("kept/cert.pem");
        String before = Files.readString(certificate);
        builds.run("old/bin/rollcall enroll --credentials kept");
        assertThat(certificate).content().isNotEqualTo(before);
        builds.run("old/bin/rollcall enroll \"$1\" --credentials added", createToken("ml-web --node-ids 20-29"));
        assertThat(builds.run("old/bin/rollcall node list --credentials added --format '{node_id}={address}'"))
                .containsExactly("1=127.0.0.1:5000", "3=127.0.0.1:5003");
        assertThat(builds.run("old/bin/rollcall node list ml-web --json")).anyMatch(line -> line.contains("node/20"));
    }

    void assertTheUnusedTokenWorks() {
        assertThat(asNode("enroll " + usableToken, "invited").exitCode()).isZero();
    }

    void assertTheUnusedTokenIsRevoked() {
        assertRefused("enroll " + usableToken, "after-restore", "join_token_revoked");
    }

    /** The client cannot renew a copy that lacks {@code enrollment.json}, so only the node port can refuse the call. */
    private AdminCli.Result callWithCertificate(String credentials) throws IOException {
        Path copy = Files.createTempDirectory(builds.path(""), "copy");
        for (String file : List.of("cert.pem", "key.pem", "ca.pem", "token.jwt")) {
            Files.copy(builds.path(credentials).resolve(file), copy.resolve(file));
        }
        return asNode("node list --target localhost:" + builds.first.nodePort, copy.toString());
    }

    private void assertRefused(String command, String credentials, String reason) {
        AdminCli.Result result = asNode(command, credentials);
        assertThat(result.out() + result.err()).as(credentials).contains('"' + reason + '"');
        assertThat(result.exitCode()).isNotZero();
    }

    private AdminCli.Result asNode(String command, String credentials) {
        return AdminCli.run(command + " --json --timeout 1m", "--credentials=" + builds.path(credentials));
    }

    void awaitReady(String namespace, int id) {
        eventually(() -> assertThat(admin.ok("node list " + namespace + " --state ready --json")
                        .json())
                .extracting(node -> node.path("node_id").asInt())
                .contains(id));
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofSeconds(1)).untilAsserted(assertion);
    }
}
