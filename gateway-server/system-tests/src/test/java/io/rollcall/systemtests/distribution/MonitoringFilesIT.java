package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Checks the alert rules and the dashboard with promtool, and compares the rules with the runbook. */
@Tag("lint")
class MonitoringFilesIT {
    private static final String RUNBOOK = "docs/reference/metrics.md";
    private static final Pattern TYPE_MATCHER = Pattern.compile("type([=!])~\"(.*)\"");

    private static String promtool(String command, Path file) throws Exception {
        try (ChildProcess promtool =
                ChildProcess.command(List.of(Tool.PROMTOOL.path(), command, "rules", file.toString()), Map.of())) {
            assertThat(promtool.exitCode()).as("%s", promtool.lines()).isZero();
            return String.join("\n", promtool.lines());
        }
    }

    /** Returns the sections about alerts, which end the page, by their heading. */
    private static Map<String, String> runbook() throws IOException {
        Map<String, String> sections = new LinkedHashMap<>();
        String page = Files.readString(Checkout.path(RUNBOOK));
        String alerts = page.substring(page.indexOf("\n## Alerts\n"));
        List<String> parts = List.of(alerts.split("\n### "));
        parts.stream().skip(1).forEach(section -> sections.put(section.substring(0, section.indexOf('\n')), section));
        return sections;
    }

    private static String name(JsonNode rule) {
        return rule.get("alert").asString();
    }

    @Test
    void theRuleTests_pass_andMakeEveryAlertFire() throws Exception {
        Path tests = MonitoringFiles.DIRECTORY.resolve("alerts.test.yaml");

        assertThat(promtool("test", tests)).contains("SUCCESS");
        String cases = Files.readString(tests);
        assertThat(MonitoringFiles.rules())
                .allSatisfy(rule -> assertThat(cases).contains("alertname=\"" + name(rule) + "\""));
    }

    @Test
    void everyDashboardQuery_isValidPromQl(@TempDir Path dir) throws Exception {
        List<Map<String, String>> rules = MonitoringFiles.dashboardQueries().stream()
                .map(query ->
                        Map.of("record", "query_" + Integer.toHexString(query.hashCode()), "expr", query.expression()))
                .toList();
        Path file = dir.resolve("queries.yaml");
        new ObjectMapper().writeValue(file.toFile(), Map.of("groups", List.of(Map.of("name", "all", "rules", rules))));

        assertThat(rules).isNotEmpty();
        assertThat(promtool("check", file)).contains("SUCCESS: " + rules.size() + " rules");
    }

    @Test
    void alertsAndRunbookSections_correspond() throws IOException {
        List<JsonNode> rules = MonitoringFiles.rules();
        Map<String, String> runbook = runbook();

        assertThat(rules).map(MonitoringFilesIT::name).containsExactlyElementsOf(runbook.keySet());
        for (JsonNode rule : rules) {
            assertThat(rule.at("/labels/severity").asString()).isIn("critical", "warning");
            assertThat(rule.at("/annotations/runbook").asString())
                    .isEqualTo(RUNBOOK + "#" + name(rule).toLowerCase(Locale.ROOT));
            assertThat(runbook.get(name(rule)))
                    .as("an explanation, followed by an action")
                    .containsPattern("(?s)\n\n\\w.+\n\n\\*\\*Action\\.\\*\\* \\S");
        }
    }

    @Test
    void everyAlarmType_causesExactlyOneAlert_whoseSectionLinksToAdvice() throws IOException {
        List<JsonNode> rules = MonitoringFiles.rules();
        Map<String, String> runbook = runbook();
        String reference = Files.readString(Checkout.path(RUNBOOK));

        // One expired CA is harmless, and RollcallAllCasExpired reports the last one.
        for (AlarmType alarm : EnumSet.complementOf(EnumSet.of(AlarmType.CA_EXPIRED))) {
            String type = alarm.name().toLowerCase(Locale.ROOT);
            List<JsonNode> matching =
                    rules.stream().filter(rule -> selectsAlarm(rule, type)).toList();
            assertThat(matching).as("the rules for %s", type).hasSize(1);
            assertThat(runbook.get(name(matching.getFirst()))).contains("(#alarms)");
            assertThat(reference)
                    .as("a table row for %s, with a second sentence for the remedy", type)
                    .containsPattern("(?m)^\\| `" + type + "` \\| .+\\. [A-Z]");
        }
    }

    private static boolean selectsAlarm(JsonNode rule, String type) {
        String expression = rule.get("expr").asString();
        return expression.contains("rollcall_alarm{")
                && TYPE_MATCHER
                        .matcher(expression)
                        .results()
                        .allMatch(it -> type.matches(it.group(2)) == it.group(1).equals("="));
    }
}
