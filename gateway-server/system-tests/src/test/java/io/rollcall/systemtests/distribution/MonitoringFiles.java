package io.rollcall.systemtests.distribution;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Reads the alert rules and the dashboard. */
final class MonitoringFiles {
    static final Path DIRECTORY = Checkout.path("gateway-server/distribution/monitoring");
    static final Path RULES = DIRECTORY.resolve("alerts.yaml");

    private MonitoringFiles() {}

    /** @param template the summary or legend, which can refer to labels of the result */
    record Query(String expression, String template) {}

    static List<JsonNode> rules() throws IOException {
        return new YAMLMapper().readTree(RULES.toFile()).findParents("alert");
    }

    static List<Query> ruleQueries() throws IOException {
        return rules().stream()
                .map(rule -> new Query(
                        rule.get("expr").asString(),
                        rule.at("/annotations/summary").asString()))
                .toList();
    }

    /** Returns the queries of all panels and variables, with the variables replaced as if "All" were selected. */
    static List<Query> dashboardQueries() throws IOException {
        JsonNode dashboard =
                new ObjectMapper().readTree(DIRECTORY.resolve("dashboard.json").toFile());
        Stream<Query> panels = dashboard.findParents("expr").stream()
                .map(target -> new Query(
                        target.get("expr").asString(),
                        target.get("legendFormat").asString()));
        Stream<Query> variables = dashboard.findValuesAsString("query").stream()
                .filter(query -> query.startsWith("label_values("))
                .map(query ->
                        new Query(query.replaceFirst("label_values\\((.*), (\\w+)\\)", "count by ($2) ($1)"), ""));
        return Stream.concat(panels, variables)
                .map(query -> new Query(withoutVariables(query.expression()), query.template()))
                .toList();
    }

    private static String withoutVariables(String expression) {
        return expression
                .replace("$job", "rollcall")
                .replace("$instance", ".+")
                .replace("$namespace|gateway", ".+")
                .replace("$namespace", ".+")
                .replace("$__rate_interval", "1m");
    }
}
