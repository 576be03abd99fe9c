package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code namespace apply} with managed namespaces, and the defaults of both kinds of namespace. */
class DeclaredNamespacesIT {
    private static final String EXTERNAL = "trust-bundle: alpha/ca.pem, jwks: alpha/jwks.json, issuer: a";
    private static final String RULE = "namespace: db, service-account: raft, stateful-set: set, node-ids: 1-5";

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;
    private static AdminCli cli;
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
                cli.ok("namespace show --json " + name).json().get(0).findPath("settings");
        return settings.path("heartbeat_interval").asText() + " "
                + settings.path("node_timeout").asText();
    }

    @Test
    void aManagedNamespace_isCreatedAndUpdated_andKeepsItsCa() throws IOException {
        Path certs = gateway.certs().dir();
        String ca = Files.readString(certs.resolve("gateway/ca.pem"));
        Files.writeString(certs.resolve("pods.pem"), ca + Files.readString(certs.resolve("gateway/key.pem")));
        String command = apply("shop: {managed: true, credential-lifetime: 2h, discovery-credentials: certificate,"
                + " bootstrap-policy: when-empty, heartbeat-interval: 2s, quotas: {nodes: 7}, kubernetes: {" + RULE
                + ", issuer: pods, jwks: 'https://localhost:1', jwks-ca: pods.pem}}");
        assertThat(cli.ok(command + " --dry-run").out()).contains("shop created (dry run)");
        assertThat(record("shop")).isEmpty();

        assertThat(cli.ok(command).out()).contains("shop created");
        NamespaceRecord created = record("shop").orElseThrow();
        KubernetesRule rule =
                new KubernetesRule("db", "raft", "set", new NodeIdRange(1, 5), "pods", "https://localhost:1", ca);
        assertThat(created.issued().settings())
                .isEqualTo(NamespaceSettings.NONE
                        .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofHours(2))
                        .with(NamespaceKey.DISCOVERY_CREDENTIALS, "certificate")
                        .with(NamespaceKey.KUBERNETES, rule));
        assertThat(created.settings().values())
                .containsEntry("quota-nodes", "7")
                .containsEntry("bootstrap-policy", "when-empty");
        assertThat(timeouts("shop")).isEqualTo("2s 10m");
        assertThat(cli.ok(command).out()).contains("shop unchanged");
        assertThat(cli.ok(apply("shop: {managed: true}")).out()).contains("shop unchanged");

        command = apply("shop: {managed: true, credential-lifetime: default, discovery-credentials: default,"
                + " heartbeat-interval: default, kubernetes: none}");
        assertThat(cli.ok(command + " --dry-run").out())
                .contains("updated: credential-lifetime, discovery-credentials, heartbeat-interval, kubernetes");
        assertThat(record("shop")).contains(created);
        for (String options : List.of(" --dry-run", " --dry-run --json", "")) {
            assertThat(cli.ok(command + options).err()).contains("does not stop the pods", "revoke their nodes");
        }
        assertThat(cli.ok(command).err()).as("unchanged").isEmpty();
        ManagedNamespace updated = record("shop").orElseThrow().issued();
        assertThat(updated.settings()).isEqualTo(NamespaceSettings.NONE);
        assertThat(updated.authorities()).isEqualTo(created.issued().authorities());
        assertThat(timeouts("shop")).isEqualTo("5s 10m");
    }

    @Tag("long")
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

    @Tag("long")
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
            issued | {managed: true, kubernetes: {}}            | kubernetes.node-ids: missing
            issued | {managed: true, kubernetes: }              | expected a map, or none
            issued | {managed: true, kubernetes: {RULE, a: b}}  | kubernetes.a: unknown key
            issued | {managed: true, kubernetes: {RULE, issuer: a, jwks: b}} | invalid JWKS URL
            issued | {EXTERNAL}                                 | Rollcall holds its CA
            own    | {EXTERNAL, kubernetes: {RULE}}             | kubernetes: unknown key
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
        assertThat(console.page(form)).contains("placeholder=\"" + interval + "\"");
        console.submit(form, Map.of("heartbeat_interval", "", "node_timeout", "default"));
        assertThat(timeouts(name)).isEqualTo(interval + " 10m");
    }
}
