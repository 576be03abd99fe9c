package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Tests {@code namespace apply} with managed namespaces, and the defaults of both kinds of namespace. */
@Tag("e2e")
class DeclaredNamespacesIT {
    private static final String EXTERNAL = "trust-bundle: alpha/ca.pem, jwks: alpha/jwks.json, issuer: a";
    private static final String RULE = "namespace: db, service-account: raft, stateful-set: set, node-ids: 1-5";

    /** A value that differs from the default, for each setting that a team may set. */
    private static final Map<String, Object> TEAM_SETTINGS = Map.of(
            "bootstrap-policy",
            "when-empty",
            "heartbeat-interval",
            "3s",
            "node-timeout",
            "2m",
            "credential-lifetime",
            "3h",
            "discovery-credentials",
            "certificate",
            "delete-when-idle",
            "2d");

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;
    private static AdminCli cli;
    private static AdminCli team;
    private static ConsoleHttp console;

    @BeforeAll
    static void start() throws Exception {
        gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options(AdminCli.TOKEN_OPTION, "--node-timeout=600")
                .start();
        cli = AdminCli.at(gateway);
        console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        cli.ok(apply("issued: {managed: true}, own: {" + EXTERNAL + "}"));
        cli.ok("team create ml");
        team = new AdminCli(dir.resolve("team.json"));
        cli.ok("api-token create ml --team ml --output " + team.adminFile());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** Writes a file, and returns the command that applies it. */
    private static String apply(String sections) throws IOException {
        Path file = gateway.certs().dir().resolve("declared.yaml");
        return "namespace apply -f " + Files.writeString(file, "namespaces: {" + sections + "}");
    }

    private static Optional<NamespaceRecord> record(String name) {
        return new EnrollingGateway(gateway).admin().record(name);
    }

    private static String timeouts(String name) throws IOException {
        JsonNode settings =
                cli.ok("namespace show --json " + name).json().getFirst().findPath("settings");
        return settings.path("heartbeat-interval").asString() + " "
                + settings.path("node-timeout").asString();
    }

    @Test
    void inALongFile_onlyTheNamespacesThatDiffer_areChangedOrRefused() throws IOException {
        // These names are so long that the file needs two comparisons.
        List<String> names =
                IntStream.range(100, 250).mapToObj(i -> "n".repeat(60) + i).toList();
        String same = names.stream().map(name -> name + ": {managed: true}, ").collect(Collectors.joining());
        cli.ok(apply(same + "changed: {managed: true}"));

        AdminCli.Result result = cli.run(
                apply(
                        same
                                + "changed: {node-timeout: 3m}, added: {managed: true}, missing: {}, own: {managed: true}, issued: {}"));

        assertThat(result.out().lines())
                .containsExactlyElementsOf(Stream.concat(
                                names.stream().map(name -> name + " unchanged"),
                                Stream.of("changed updated: node-timeout", "added created", "issued unchanged"))
                        .map("namespace "::concat)
                        .toList());
        assertThat(result.err()).contains("namespace missing: ", "namespace own: ");
    }

    @Test
    void i1_aComparison_namesOnlyWhatTheCallerCouldApplyWithoutEffect() throws Exception {
        team.ok("namespace create ml-kept");
        team.ok("namespace create ml-idle --delete-when-idle 1h");
        String documents = Stream.of("ml-kept", "ml-idle", "ml-none")
                .map(name -> "{'name': '" + name + "', 'document': {}}")
                .collect(Collectors.joining(",", "{'namespaces': [", "]}"));

        String token = JSON.readTree(team.adminFile().toFile()).get("token").asString();
        ApiClient api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), token);

        assertThat(api.ok("POST /compare-namespaces", documents).get("unchanged"))
                .hasToString("[\"ml-kept\"]");
        assertThat(api.send("POST /compare-namespaces", documents.replace("ml-none", "issued"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void aManagedNamespace_isCreatedAndUpdated_andKeepsItsCa() throws IOException {
        Path certs = gateway.certs().dir();
        String ca = Files.readString(certs.resolve("gateway/ca.pem"));
        Files.writeString(certs.resolve("pods.pem"), ca + Files.readString(certs.resolve("gateway/key.pem")));
        String command = apply("shop: {managed: true, credential-lifetime: 2h, discovery-credentials: certificate,"
                + " bootstrap-policy: when-empty, heartbeat-interval: 2s, quota-nodes: 7, kubernetes: {" + RULE
                + ", issuer: pods, jwks: 'https://localhost:1', jwks-ca: pods.pem}}");
        assertThat(cli.ok(command + " --dry-run").out()).contains("shop created (dry run)");
        assertThat(record("shop")).isEmpty();

        assertThat(cli.ok(command).out()).contains("shop created");
        NamespaceRecord created = record("shop").orElseThrow();
        KubernetesRule rule = new KubernetesRule(
                "db", "raft", "set", new NodeIdRange(1, 5), "pods", "https://localhost:1", ca.strip());
        NamespaceSettings kept = NamespaceSettings.NONE
                .with(NamespaceKey.BOOTSTRAP_POLICY, "when-empty")
                .with(NamespaceKey.NODE_TIMEOUT, Duration.ofMinutes(10))
                .with(NamespaceKey.QUOTA_NODES, 7);
        assertThat(created.settings())
                .isEqualTo(kept.with(NamespaceKey.HEARTBEAT_INTERVAL, Duration.ofSeconds(2))
                        .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofHours(2))
                        .with(NamespaceKey.DISCOVERY_CREDENTIALS, "certificate")
                        .with(NamespaceKey.KUBERNETES, rule));
        assertThat(timeouts("shop")).isEqualTo("2s 10m");
        assertThat(cli.ok(command).out()).contains("shop unchanged");

        command = apply("shop: {managed: true, credential-lifetime: default, discovery-credentials: default,"
                + " bootstrap-policy: when-empty, quota-nodes: 7,"
                + " heartbeat-interval: default, kubernetes: default}");
        assertThat(cli.ok(command + " --dry-run").out())
                .contains("updated: credential-lifetime, discovery-credentials, heartbeat-interval, kubernetes");
        assertThat(record("shop")).contains(created);
        for (String options : List.of(" --dry-run", " --dry-run --json", "")) {
            assertThat(cli.ok(command + options).err()).contains("does not stop the pods", "revoke their nodes");
        }
        assertThat(cli.ok(command).err()).as("unchanged").isEmpty();
        NamespaceRecord updated = record("shop").orElseThrow();
        assertThat(updated.settings()).isEqualTo(kept.with(NamespaceKey.HEARTBEAT_INTERVAL, Duration.ofSeconds(5)));
        assertThat(updated.issued().authorities()).isEqualTo(created.issued().authorities());
        assertThat(timeouts("shop")).isEqualTo("5s 10m");
    }

    /** The commands that set a namespace's settings. */
    private enum Command {
        CREATE,
        CONFIGURE,
        APPLY;

        String with(String name, Map<String, Object> settings) throws IOException {
            if (this == APPLY) {
                return apply(
                        name + ": " + JSON.<ObjectNode>valueToTree(settings).put("managed", true));
            }
            StringBuilder command = new StringBuilder("namespace " + name().toLowerCase(Locale.ROOT) + " " + name);
            settings.forEach((key, value) -> command.append(" --set " + key + "="
                    + (value instanceof Map<?, ?> parts
                            ? Joiner.on(',').withKeyValueSeparator('=').join(parts)
                            : value)));
            return command.toString();
        }
    }

    /** Returns a value that differs from the default, for each setting that a team may not set. */
    private static Map<String, Object> centralSettings() {
        Map<String, String> rule = Map.of(
                "namespace",
                "db",
                "service-account",
                "raft",
                "stateful-set",
                "set",
                "node-ids",
                "1-5",
                "issuer",
                "pods",
                "jwks",
                "https://localhost:1",
                "jwks-ca",
                podCa().toString());
        return Map.of(
                "kubernetes",
                rule,
                "quota-nodes",
                "11",
                "quota-connections",
                "12",
                "quota-node-ids",
                "13",
                "quota-metadata",
                "3MiB",
                "quota-write-rate",
                "14",
                "quota-read-rate",
                "15",
                "quota-node-write-rate",
                "16");
    }

    private static Path podCa() {
        return gateway.certs().dir().resolve("gateway/ca.pem");
    }

    @ParameterizedTest
    @EnumSource
    void theCentralAdministrator_setsEverySetting(Command command) throws IOException {
        Map<String, Object> all = new HashMap<>(TEAM_SETTINGS);
        all.putAll(centralSettings());
        assertThat(NamespaceKey.settings()).map(NamespaceKey::name).hasSameElementsAs(all.keySet());

        assertSets(cli, command, "central-" + command.ordinal(), all);
    }

    @ParameterizedTest
    @EnumSource
    void i5_aTeam_setsOnlyTheDelegatedSettings(Command command) throws IOException {
        String name = "ml-" + command.ordinal();
        assertSets(team, command, name, TEAM_SETTINGS);

        String target = command == Command.CREATE ? "ml-refused" : name;
        Optional<NamespaceRecord> before = record(target);
        for (Map.Entry<String, Object> setting : centralSettings().entrySet()) {
            team.assertFails(command.with(target, Map.ofEntries(setting)), 1, "cannot set " + setting.getKey() + ".");
        }
        assertThat(record(target)).isEqualTo(before);

        // The team's document omits the keys that it may not set, so that the team can still apply it.
        cli.ok(Command.CONFIGURE.with(name, centralSettings()));
        assertDocument(team, name, TEAM_SETTINGS);
    }

    private static void assertSets(AdminCli user, Command command, String name, Map<String, Object> settings)
            throws IOException {
        if (command == Command.CONFIGURE) {
            user.ok(Command.CREATE.with(name, Maps.filterKeys(settings, "delete-when-idle"::equals)));
        }
        user.ok(command.with(name, settings));
        assertDocument(user, name, settings);
    }

    /**
     * Asserts that {@code show --document} prints exactly these settings, and that applying its output changes nothing.
     */
    private static void assertDocument(AdminCli user, String name, Map<String, Object> settings) throws IOException {
        ObjectNode expected = JSON.<ObjectNode>valueToTree(settings).put("managed", true);
        if (expected.get("kubernetes") instanceof ObjectNode rule) {
            rule.put("jwks-ca", Files.readString(podCa()).strip());
        }
        String shown = user.ok("namespace show --document " + name).out();
        assertThat(new YAMLMapper().readTree(shown).at("/namespaces/" + name)).isEqualTo(expected);

        Path file = Files.writeString(dir.resolve("shown.yaml"), shown);
        assertThat(user.ok("namespace apply -f " + file).out()).contains(name + " unchanged");
    }

    @Test
    void concurrentRequests_createOneNamespace() throws IOException {
        String command = apply("raced: {managed: true}");
        List<CompletableFuture<String>> replies = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> cli.ok(command).out().strip(), task -> new Thread(task).start()))
                .limit(3)
                .toList();
        assertThat(replies).map(CompletableFuture::join).containsOnlyOnce("namespace raced created");
    }

    @Test
    void theKind_isNeitherGuessedNorChanged() throws IOException {
        anInvalidSection_isRefused_andChangesNothing("new", "{}", "managed: true");
        anInvalidSection_isRefused_andChangesNothing("own", "{managed: true}", "cannot become a managed namespace");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            new    | {jwks: alpha/jwks.json, issuer: a}         | trust-bundle: missing
            new    | {trust-bundel: alpha/ca.pem}               | trust-bundel: unknown key
            new    | {managed: false}                           | trust-bundle: missing
            new    | {managed: 1}                               | expected true or false
            new    | {managed: true, EXTERNAL}                  | trust-bundle: not allowed
            new    | {managed: true, trust-bundel: a}           | trust-bundel: unknown key
            new    | {managed: true, credential-lifetime: 3600} | expected a duration
            new    | {managed: true, credential-lifetime: 8d}   | 30s to 7d
            new    | {managed: true, node-timeout: 1s}          | node-timeout: 1s (expected
            issued | {managed: true, kubernetes: {}}            | kubernetes: namespace is missing
            issued | {managed: true, kubernetes: }              | or default for no rule
            issued | {managed: true, kubernetes: {RULE, a: b}}  | a is an unknown key
            issued | {managed: true, kubernetes: {RULE, issuer: a, jwks: b}} | invalid JWKS URL
            issued | {EXTERNAL}                                 | cannot get an external CA
            own    | {EXTERNAL, kubernetes: {RULE}}             | kubernetes: allowed only
            alpha  | {managed: true}                            | restart the gateway with an option
            """)
    void anInvalidSection_isRefused_andChangesNothing(String name, String section, String error) throws IOException {
        Optional<NamespaceRecord> before = record(name);
        String command =
                apply(name + ": " + section.replace("EXTERNAL", EXTERNAL).replace("RULE", RULE));
        for (String mode : List.of(" --dry-run", "")) {
            AdminCli.Result result = cli.run(command + mode);
            assertThat(result.err()).contains(error);
            assertThat(result.exitCode()).isNotZero();
        }
        assertThat(record(name)).isEqualTo(before);
    }

    @Test
    void anExplicitGatewaySetting_appliesToACreatedNamespace() throws IOException {
        cli.ok("namespace create created");
        assertThat(timeouts("created")).isEqualTo("5s 10m");
    }

    @ParameterizedTest
    @CsvSource({"issued, 5s", "own, 30s"})
    void theDefault_isWhatANewNamespaceOfTheKindGets(String name, String interval) throws Exception {
        String change = "namespace configure " + name + " --set heartbeat-interval=%s --set node-timeout=%s";
        assertThat(timeouts(name)).isEqualTo(interval + " 10m");
        cli.ok(change.formatted("2s", "9s"));
        cli.ok(change.formatted("default", "default"));
        assertThat(timeouts(name)).isEqualTo(interval + " 10m");

        cli.ok(change.formatted("2s", "9s"));
        String form = "/namespaces/" + name + "/settings";
        assertThat(console.page(form))
                .containsAnyOf("Default: " + interval + ".", "If both timeouts are empty, it is " + interval + ".");
        console.submit(form, Map.of("heartbeat-interval", "", "node-timeout", "default"));
        assertThat(timeouts(name)).isEqualTo(interval + " 10m");
    }
}
