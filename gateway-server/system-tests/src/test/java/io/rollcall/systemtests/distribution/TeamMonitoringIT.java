package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.Prometheus;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs the monitoring guide's configurations for teams with the real Prometheus and Alertmanager. */
@Tag("e2e")
class TeamMonitoringIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Continues alerts.yaml with stand-ins for an alarm of a namespace and for an alert without a namespace. */
    private static final String FURTHER_RULES = """
              - name: test
                rules:
                  - {alert: RollcallAlarm, expr: 'rollcall_health{namespace="shop-db"}'}
                  - {alert: RollcallGatewayDown, expr: up}
            """;

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(builder ->
            builder.enrollment().options(AdminCli.TOKEN_OPTION, "--heartbeat-interval=2m", "--node-timeout=10m"));

    @TempDir
    private Path dir;

    @Test
    void i1_aTeamsPrometheus_getsOnlyItsNamespaces_untilItsTokenIsRevoked(InProcessGateway gateway) throws Exception {
        AdminCli admin = AdminCli.at(gateway);
        admin.ok("team create web");
        Path file = dir.resolve("prometheus.json");
        String creation = "api-token create prometheus --team web --role viewer --output " + file;
        admin.ok(creation);
        assertThat(admin.ok(creation).out()).contains("unchanged");
        assertThat(admin.ok("api-token list").out()).contains("team/web=viewer");
        String configuration = Prometheus.writeDocumentedFiles(gateway, dir);
        Files.writeString(
                dir.resolve("rollcall/metrics-token"),
                JSON.readTree(file.toFile()).get("token").asString());

        try (Prometheus prometheus = new Prometheus(dir, configuration)) {
            awaitSeries(prometheus, "up == 1");
            admin.ok("namespace create webs-db");
            admin.ok("namespace create web-db");
            awaitSeries(prometheus, "rollcall_health{namespace='web-db'}");
            String others = "{job='rollcall', namespace!='web-db', __name__!~'up|scrape_.*|ALERTS.*'}";
            assertThat(prometheus.query(others, Instant.now())).isEmpty();
            awaitSeries(prometheus, "absent(ALERTS)");

            admin.ok("api-token revoke prometheus --owner team/web --yes");
            awaitSeries(prometheus, "ALERTS{alertname='RollcallUnavailable'}");
        }
    }

    /** Ignores the errors with which Prometheus responds while it starts. */
    private static void awaitSeries(Prometheus prometheus, String query) {
        await().alias(query)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(
                        () -> assertThat(prometheus.query(query, Instant.now())).isNotEmpty());
    }

    @Test
    @Tag("long")
    void alertmanager_notifiesEachTeamOfItsOwnClusters(InProcessGateway gateway) throws Exception {
        AdminCli admin = AdminCli.at(gateway);
        admin.ok("team create ml");
        admin.ok("team create shop");
        for (String name : List.of("ml-ci", "shop-db", "html-ml-db")) {
            admin.ok("namespace create " + name);
            try (MemberChannel node = new EnrollmentClient(name)
                    .enroll(gateway, new EnrollingGateway(gateway).token(name, 1))
                    .connect(gateway)) {
                NodeCalls.join(node, 1, request -> request.setJoining(true));
            }
        }
        String address = "127.0.0.1:" + TestPorts.reserve();
        String configuration = Prometheus.writeDocumentedFiles(gateway, dir)
                + "alerting: {alertmanagers: [{static_configs: [{targets: ['" + address + "']}]}]}\n";
        // An alert for a forming cluster normally takes an hour.
        Files.writeString(
                dir.resolve("rollcall/alerts.yaml"),
                Files.readString(MonitoringFiles.RULES).replace("for: 1h", "for: 0s") + FURTHER_RULES);

        Set<String> received = ConcurrentHashMap.newKeySet();
        HttpServer hooks = startWebhooks(received);
        try (ChildProcess alertmanager = startAlertmanager(address, hooks);
                Prometheus prometheus = new Prometheus(dir, configuration)) {
            await().untilAsserted(() -> assertThat(received)
                    .as("%s%n%s", alertmanager.lines(), prometheus.log())
                    .containsExactlyInAnyOrder(
                            "/ml RollcallClusterStillForming ml-ci",
                            "/shop RollcallClusterStillForming shop-db",
                            "/shop RollcallAlarm shop-db",
                            "/platform RollcallAlarm shop-db",
                            "/platform RollcallClusterStillForming html-ml-db",
                            "/platform RollcallGatewayDown "));
        } finally {
            hooks.stop(0);
        }
    }

    private static HttpServer startWebhooks(Set<String> received) throws IOException {
        HttpServer hooks = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        hooks.createContext("/", exchange -> {
            for (JsonNode labels : JSON.readTree(exchange.getRequestBody()).findValues("labels")) {
                received.add(exchange.getRequestURI() + " "
                        + labels.path("alertname").asString() + " "
                        + labels.path("namespace").asString());
            }
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        hooks.start();
        return hooks;
    }

    private ChildProcess startAlertmanager(String address, HttpServer hooks) throws IOException {
        String documented = Files.readString(Checkout.path("docs/guides/monitoring.md"))
                .replaceFirst("(?s).*```yaml\nroute:(.*?)```.*", "route:\n  group_wait: 1s$1")
                .replace(
                        "https://hooks.example.org",
                        "http://127.0.0.1:" + hooks.getAddress().getPort());
        Path program = Path.of(Tool.ALERTMANAGER.path());
        List<String> command = new ArrayList<>();
        if (!Files.exists(Path.of("/usr/share/prometheus/alertmanager"))) {
            // Debian's build reads its templates from a fixed path, which a private mount namespace provides.
            Tool.requireRoot("running an Alertmanager that is only unpacked");
            String script = "mount --bind \"$0\" /usr/share && exec \"$@\"";
            String share = program.getParent().resolveSibling("share").toString();
            command.addAll(List.of(Tool.UNSHARE.path(), "--mount", "sh", "-c", script, share));
        }
        command.addAll(List.of(
                program.toString(),
                "--config.file=" + Files.writeString(dir.resolve("alertmanager.yml"), documented),
                "--storage.path=" + dir.resolve("alertmanager"),
                "--cluster.listen-address=",
                "--web.listen-address=" + address));
        return ChildProcess.command(command, Map.of());
    }
}
