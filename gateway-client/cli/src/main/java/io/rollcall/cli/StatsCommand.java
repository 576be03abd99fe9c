package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Stats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(name = "stats", description = "Shows statistics for the namespace.", footer = "  rollcall stats --json")
final class StatsCommand extends GatewayCommand {

    @Override
    public Integer call() {
        try (GatewayClient client = gateway.open()) {
            Stats stats = client.stats();
            output.warnIfStale(stats.age());
            if (output.isJson()) {
                output.json(json(client.namespace(), stats));
            } else {
                print(client.namespace(), stats);
            }
        }
        return ExitCode.OK;
    }

    static Map<String, Object> json(String namespace, Stats stats) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("namespace", namespace);
        json.put("total", stats.total());
        json.put("active", Formats.activeCount(stats));
        json.put("suspected", stats.suspected());
        json.put("failed", stats.failed());
        json.put("leader", Formats.idOrNull(stats.leaderId()));
        json.put("term", stats.term());
        json.put("bootstrapped", stats.bootstrapped());
        json.put("bootstrap_policy", stats.bootstrapPolicy());
        json.put("uptime_seconds", stats.uptime().toSeconds());
        json.putAll(Formats.revision(stats.revision()));
        json.putAll(Formats.age(stats.age()));
        return json;
    }

    private void print(String namespace, Stats stats) {
        output.table(
                List.of("namespace", namespace),
                List.of(
                        List.of("nodes", stats.total() + " (" + Formats.nodeCounts(stats) + ")"),
                        List.of("leader", Formats.nodeOr(stats.leaderId(), "none")),
                        List.of("term", Long.toString(stats.term())),
                        List.of("bootstrapped", stats.bootstrapped() ? "yes" : "no"),
                        List.of("bootstrap policy", stats.bootstrapPolicy()),
                        List.of("epoch", Long.toString(stats.revision().epoch())),
                        List.of("revision", Long.toString(stats.revision().number())),
                        List.of("registry", stats.revision().registryId()),
                        List.of("gateway uptime", Formats.duration(stats.uptime()))));
    }
}
