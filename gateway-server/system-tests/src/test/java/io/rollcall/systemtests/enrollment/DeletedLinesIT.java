package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tests what {@code namespace apply} does with a key that has been deleted from the file. */
@Tag("e2e")
class DeletedLinesIT {
    private static final String TRUST = "trust-bundle: alpha/ca.pem, jwks: alpha/jwks.json, issuer: a";
    private static final String RULE = "kubernetes: {namespace: db, service-account: a, stateful-set: a, node-ids: 1-5,"
            + " issuer: pods, jwks: 'https://localhost:1'}";

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;
    private static AdminCli central;
    private static AdminCli team;
    private static ApiClient api;
    private static int names;

    private final String name = "ml-" + ++names;

    @BeforeAll
    static void start() throws Exception {
        gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options(AdminCli.TOKEN_OPTION)
                .start();
        central = AdminCli.at(gateway);
        central.ok("team create ml --max-namespaces 100");
        central.ok("namespace create ml-other");
        team = new AdminCli(dir.resolve("team.json"));
        central.ok("api-token create ml --team ml --output " + team.adminFile());
        api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), AdminCli.TOKEN.secret());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** The second namespace makes the command compare the file before it sends its documents. */
    private String apply(AdminCli cli, String keys, String options) throws IOException {
        String section = keys.replace("TRUST", TRUST).replace("RULE", RULE);
        Path file = Files.writeString(
                gateway.certs().dir().resolve("lines.yaml"),
                "namespaces: {%s: {managed: %s, %s}, ml-other: {}}".formatted(name, !keys.contains("TRUST"), section));
        return cli.ok("namespace apply -f " + file + options)
                .out()
                .lines()
                .findFirst()
                .orElseThrow()
                .replace("namespace " + name + " ", "");
    }

    private void play(String step) throws Exception {
        String[] parts = (step + " ").split(" ", 2);
        String keys = parts[1].strip();
        switch (parts[0]) {
            case "apply" -> apply(central, keys, "");
            case "team" -> apply(team, keys, "");
            case "dry" -> apply(central, keys, " --dry-run");
            case "set" -> central.ok("namespace configure " + name + " --set " + keys);
            case "put" -> api.ok("PUT /namespaces/" + name, "{'document': {'managed': true" + keys + "}}");
            default -> api.ok("PUT /namespaces/" + name + "?trust_only=true", "{'document': {}}");
        }
    }

    private JsonNode settings() throws IOException {
        return central.ok("namespace show --json " + name).json().getFirst().path("settings");
    }

    @ParameterizedTest(name = "{0}, then {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            apply bootstrap-policy: when-empty                           | ""                    | updated: bootstrap-policy (reset)
            apply RULE, quota-nodes: 7                                   | quota-nodes: 8        | updated: kubernetes (reset), quota-nodes
            apply node-timeout: 6s                                       | ""                    | updated: heartbeat-interval (reset), node-timeout (reset)
            apply node-timeout: 6s; set heartbeat-interval=1500ms        | ""                    | updated: node-timeout (reset)
            apply heartbeat-interval: 20s; apply heartbeat-interval: 10s | ""                    | updated: heartbeat-interval (reset), node-timeout (reset)
            apply quota-nodes: 7; set quota-nodes=8                      | ""                    | unchanged
            apply; set quota-nodes=7                                     | ""                    | unchanged
            apply; set quota-nodes=7; apply quota-nodes: 7               | ""                    | updated: quota-nodes (reset)
            apply; set quota-nodes=7; dry quota-nodes: 7                 | ""                    | unchanged
            apply quota-nodes: 7; apply; set quota-nodes=7               | ""                    | unchanged
            apply delete-when-idle: 1h                                   | ""                    | unchanged
            put ,'quota-nodes': '7'                                      | ""                    | unchanged
            apply quota-nodes: 7; put; watch                             | ""                    | updated: quota-nodes (reset)
            apply quota-nodes: 7; team                                   | ""                    | updated: quota-nodes (reset)
            team credential-lifetime: 2h; team                           | ""                    | unchanged
            apply TRUST, quota-nodes: 7                                  | TRUST                 | unchanged
            apply TRUST, node-timeout: 9m; apply TRUST                   | TRUST, quota-nodes: 9 | updated: heartbeat-interval (reset), node-timeout (reset), quota-nodes
            """)
    void aDeletedLine_resetsOnlyWhatTheLastApplySet(String history, String keys, String expected) throws Exception {
        for (String step : history.split("; ", -1)) {
            play(step);
        }
        JsonNode before = settings();

        assertThat(apply(central, keys, " --dry-run")).isEqualTo(expected + " (dry run)");
        assertThat(settings()).isEqualTo(before);
        assertThat(apply(central, keys, "")).isEqualTo(expected);

        assertThat(settings().equals(before)).isEqualTo(expected.equals("unchanged"));
        assertThat(apply(central, keys, "")).isEqualTo("unchanged");
    }

    @Test
    void onlyAPlainPut_acceptsTheField() throws Exception {
        play("apply quota-nodes: 7");

        for (String route :
                new String[] {"PATCH /namespaces/" + name, "PUT /namespaces/" + name + "?trust_only=true"}) {
            assertThat(api.send(route, "{'document': {}, 'reset_omitted': true}")
                            .status())
                    .isEqualTo(400);
        }
        assertThat(settings().path("quota-nodes").asString()).isEqualTo("7");
    }
}
