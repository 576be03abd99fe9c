package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.systemtests.distribution.MonitoringFiles.Query;
import io.rollcall.systemtests.harness.ClusterConfig;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.Prometheus;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the alert rules and the dashboard's queries against real gateways. */
@Tag("e2e")
class MonitoringIT {
    private static final String CLUSTER_METRIC = "rollcall_(cluster|etcd)_\\w+";

    @TempDir
    private Path dir;

    /** The gateway's files. Unlike the default files, they include a CRL, whose expiry the dashboard shows. */
    private TenantFiles tenants;

    @BeforeEach
    void writeFiles() throws IOException {
        tenants = new TenantFiles(dir);
    }

    private InProcessGateway start(boolean isOnEtcd) throws IOException {
        GatewayBuilder gateway = tenants.gateway(dir);
        return (isOnEtcd ? gateway.onEtcd().options("--peer-port=0") : gateway).start();
    }

    @ParameterizedTest(name = "on etcd: {0}")
    @ValueSource(booleans = {false, true})
    void everyMetricAndLabel_isInARealScrape(boolean isOnEtcd) throws Exception {
        List<Query> queries = new ArrayList<>(MonitoringFiles.ruleQueries());
        queries.addAll(MonitoringFiles.dashboardQueries());
        try (InProcessGateway gateway = start(isOnEtcd);
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            NodeCalls.register(node, 1, 1);
            new BackupStamp(gateway.dataDir()).write(Instant.now());
            System.gc(); // The JVM reports pauses only after the first collection.
            // On a busy machine, the health is unknown for a moment if the gateway has not heard from etcd.
            String text = await().until(
                            () -> ConsoleHttp.scrape(gateway),
                            scraped -> Stream.of("jvm_gc_pause_seconds", "rollcall_crl_expiry", "health=\"healthy\"")
                                    .allMatch(scraped::contains));

            Scrape scrape = new Scrape(withEveryHealth(text));

            assertThat(queries)
                    .flatMap(scrape::missing)
                    .filteredOn(name -> isOnEtcd || !name.matches(CLUSTER_METRIC))
                    .isEmpty();
        }
    }

    @Test
    @Tag("long")
    void aHealthyGateway_causesNoAlert_untilItHasAnAlarmOrStops() throws Exception {
        try (InProcessGateway gateway = start(false);
                MemberChannel node = NodeCalls.node(gateway, 1);
                Prometheus prometheus = Prometheus.scrapeAsDocumented(gateway, dir)) {
            NodeCalls.register(node, 1, 1);
            NodeCalls.reportLeader(node, 1, 1, 1);
            polling()
                    .until(() -> !prometheus
                            .query("sum_over_time(up[1m]) > 5", Instant.now())
                            .isEmpty());
            assertThat(alerts(prometheus)).isEmpty();

            raiseAlarm(gateway);
            polling().untilAsserted(() -> assertThat(alerts(prometheus)).containsExactly("RollcallAlarm"));

            gateway.close();
            polling().untilAsserted(() -> assertThat(alerts(prometheus)).containsExactly("RollcallUnavailable"));
        }
    }

    @Test
    @Tag("long")
    void everyDashboardQuery_returnsData() throws Exception {
        try (InProcessGateway gateway = start(true);
                MemberChannel node = NodeCalls.node(gateway, 1);
                Prometheus prometheus = Prometheus.scrapeAsDocumented(gateway, dir)) {
            polling().until(() -> !prometheus.query("up == 1", Instant.now()).isEmpty());
            NodeCalls.register(node, 1, 1);
            assertThatThrownBy(() -> NodeCalls.register(node, 2, 1)).isInstanceOf(StatusRuntimeException.class);
            try (Socket plaintext = new Socket("localhost", gateway.port())) {
                plaintext.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            }
            raiseAlarm(gateway);
            System.gc();

            for (Query query : MonitoringFiles.dashboardQueries()) {
                polling()
                        .alias(query.expression())
                        .until(() -> !prometheus
                                .query(query.expression(), Instant.now())
                                .isEmpty());
            }
        }
    }

    /** A cluster has a series only for its present health, so this repeats a real series with the other values. */
    private static String withEveryHealth(String scrape) {
        String series = scrape.lines()
                .filter(line -> line.contains("health=\"healthy\""))
                .findFirst()
                .orElseThrow();
        return Stream.of(Health.values())
                .map(health -> series.replace("healthy", health.label()) + "\n")
                .collect(Collectors.joining("", scrape, ""));
    }

    /** Ignores the errors with which Prometheus responds while it starts. */
    private static ConditionFactory polling() {
        return await().pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsMatching(e -> e instanceof IOException || e instanceof AssertionError);
    }

    private void raiseAlarm(InProcessGateway gateway) throws IOException {
        TenantFiles.write(tenants.yaml, "unknown: key");
        ClusterConfig.withoutNamespaces(tenants.yaml);
        gateway.sendSighup();
    }

    /** Returns the names of the alerts that are pending or firing. */
    private static List<String> alerts(Prometheus prometheus) throws Exception {
        return prometheus.query("ALERTS", Instant.now()).findValuesAsString("alertname");
    }
}
