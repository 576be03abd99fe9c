package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Lists the fields that the commands print with {@code --json}, by running them against a gateway. */
final class JsonOutput {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<SurfaceEntry> entries = new ArrayList<>();
    private final AdminCli admin;
    private final Path dir;

    private JsonOutput(AdminCli admin, Path dir) {
        this.admin = admin;
        this.dir = dir;
    }

    static List<SurfaceEntry> read(Path dir) throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options(AdminCli.TOKEN_OPTION)
                .options(GatewayBuilder.NO_RATE_LIMITS)
                .start()) {
            JsonOutput output = new JsonOutput(AdminCli.at(gateway), dir);
            output.runCommands(gateway);
            return output.entries;
        }
    }

    private void runCommands(InProcessGateway gateway) throws Exception {
        asAdmin("team create", "ml");
        asAdmin("team configure", "ml --max-namespaces 5");
        asAdmin("namespace create", "ml-a");
        asAdmin("namespace configure", "ml-a --set quota-nodes=9");
        Path file = Files.writeString(dir.resolve("apply.yaml"), "namespaces: {ml-b: {managed: true}}");
        asAdmin("namespace apply", "-f " + file);
        asAdmin("api-token create", "job --namespace ml-a --output " + dir.resolve("job.json"));
        String token =
                asAdmin("join-token create", "ml-a --uses 3").path("token").asString();
        asNode("enroll", token, "node");
        asNode("enroll", token, "other");
        asNode(
                "enroll",
                asAdmin("join-token create", "ml-a --operator ana")
                        .path("token")
                        .asString(),
                "operator");

        try (ChildProcess node =
                        gateway.commandLine(dir.resolve("node"), "register", "--address=10.0.0.1:1", "--json");
                ChildProcess watch = gateway.commandLine(dir.resolve("operator"), "node", "watch", "--json")) {
            add("register", JSON.readTree(node.awaitLine("{")), "");
            add("node watch --credentials", JSON.readTree(watch.awaitLine("{")), "");
            for (String command : List.of("status", "node list")) {
                asAdmin(command, "ml-a");
                asNode(command, "", "node");
            }
            asAdmin("status --events", "ml-a");
            add("status NAMESPACE NODE", admin.run("status ml-a 1 --json"));
            add("status without a namespace", admin.run("status --json"));
            asNode("xds status", "", "node");
        }
        asAdmin("cluster mute", "ml-a --for 1h --reason test");
        asAdmin("cluster unmute", "ml-a");
        for (String subject : List.of("namespace", "team", "api-token")) {
            asAdmin(subject + " list", "");
        }
        asAdmin("namespace show", "ml-a");
        asAdmin("team show", "ml");
        asAdmin("join-token list", "ml-a");
        asAdmin("node evict", "ml-a 1 --yes");
        asAdmin("node revoke", "ml-a 2 --reason test --yes");
        asAdmin("node remove", "ml-a 2 --yes");
        asAdmin("cluster reset", "ml-a --reason test --force --yes");
        asAdmin("namespace rotate-ca", "ml-a --yes");
        asAdmin("api-token revoke", "job --yes");
        asAdmin("namespace delete", "ml-b --yes");
        add("any error", JSON.readTree(admin.run("status missing --json").err()), "");
    }

    private JsonNode asAdmin(String command, String arguments) throws IOException {
        return add(command, admin.run((command + " --json " + arguments).strip()));
    }

    private void asNode(String command, String arguments, String credentials) throws IOException {
        String option = "--credentials=" + dir.resolve(credentials);
        add(command + " --credentials", AdminCli.run((command + " --json " + arguments).strip(), option));
    }

    private JsonNode add(String command, AdminCli.Result result) throws IOException {
        assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
        result.json().forEach(object -> add(command, object, ""));
        return result.json().stream().findFirst().orElseGet(JSON::missingNode);
    }

    /** Skips the elements of lists, which depend on timing. The description of the API has their fields. */
    private void add(String command, JsonNode object, String prefix) {
        object.forEachEntry((name, value) -> {
            entries.add(new SurfaceEntry("--json field", prefix + name, command));
            add(command, value, prefix + name + ".");
        });
    }
}
