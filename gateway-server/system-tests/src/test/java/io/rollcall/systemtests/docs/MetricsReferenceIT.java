package io.rollcall.systemtests.docs;

import static io.rollcall.server.testing.GeneratedDocs.header;
import static io.rollcall.server.testing.GeneratedDocs.row;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.server.testing.GeneratedDocs;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that the table in docs/reference/metrics.md matches the metrics that a running gateway exports. */
@Tag("lint")
class MetricsReferenceIT {
    private static final Pattern METRIC = Pattern.compile("(?m)^# HELP (rollcall_\\w+) (.*)\n# TYPE \\1 (\\w+)\n(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    @Test
    void reference_describesEveryMetric(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = new TenantFiles(dir)
                        .gateway(dir)
                        .onEtcd()
                        .options("--peer-port=0")
                        .start();
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            // Some metrics are exported only if there is a CRL, a backup or a node.
            new BackupStamp(gateway.dataDir()).write(Instant.now());
            NodeCalls.register(node, 1, 11);
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_etcd_request_duration", "rollcall_crl_expiry"));

            Matcher metrics = METRIC.matcher(ConsoleHttp.scrape(gateway));
            String rows = metrics.results()
                    .sorted(comparing(metric -> metric.group(1)))
                    .map(MetricsReferenceIT::describe)
                    .collect(joining());
            GeneratedDocs.check(
                    "docs/reference/metrics.md", "metrics", header("Metric", "Type", "Labels", "Description") + rows);
        }
    }

    private static String describe(MatchResult metric) {
        String firstSample = metric.group(4);
        String labels = LABEL.matcher(firstSample)
                .results()
                .map(label -> label.group(1))
                .filter(label -> !label.equals("le")) // Every histogram has this label for its buckets.
                .map(label -> "`" + label + "`")
                .collect(joining(", "));
        return row("`" + metric.group(1) + "`", metric.group(3), labels, summary(metric.group(1), metric.group(2)));
    }

    private static String summary(String name, String help) {
        // Micrometer gives the maximum the same help text as its histogram.
        return name.endsWith("_max") ? "Longest recent duration." : help.replaceFirst("\\. .*", ".");
    }
}
