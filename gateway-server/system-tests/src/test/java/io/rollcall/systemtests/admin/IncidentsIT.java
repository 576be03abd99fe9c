package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows incidents from a node's report to the console, the API and {@code rollcall status --since}. */
class IncidentsIT {
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(10);

    @TempDir
    private Path dir;

    @Test
    void h5_anIncident_isRecordedWithoutARevision_andOutlastsARestart_whichIsAGap() throws Exception {
        GatewayClock clock = new GatewayClock();
        GatewayBuilder builder = OperatedCluster.configure(GatewayBuilder.in(dir))
                .options("--store", "sqlite")
                .clock(clock);
        String name;
        try (InProcessGateway gateway = builder.start();
                OperatedCluster cluster = new OperatedCluster(gateway, dir)) {
            name = cluster.name;
            cluster.startMember(1);
            NodeCalls.leave(cluster.node(1), 1, request -> request.setFailure("<b>disk full"));
            JsonNode revision = revision(cluster);

            awaitIncidents(cluster.admin, name, "down ongoing reported_failure");
            assertThat(revision(cluster)).isEqualTo(revision);
            AdminCli.Result list = cluster.admin.ok("status --since 24h");
            assertThat(list.out())
                    .containsPattern(
                            name + " +down +\\S+ \\S+ +now +node 1.* reported a failure.* reports \"<b>disk full\"");
            assertThat(list.err()).contains("that time is listed as down too");
            assertThat(cluster.admin.ok("status alpha --since 24h").out()).contains("No incidents.");
            cluster.admin.assertFails("status --since 24h --check", 2, "cannot be combined with --check");
            cluster.admin.assertFails("status --since 24h --credentials dir", 2, "with --credentials");
        }

        clock.jump(Duration.ofHours(1));
        try (InProcessGateway gateway = builder.start()) {
            AdminCli admin = AdminCli.at(gateway);
            awaitIncidents(admin, name, "down ongoing reported_failure", "unknown ended not_observed");

            JsonNode gap = incidents(admin, name).get(1);
            assertThat(Duration.between(time(gap, "start"), time(gap, "end"))).isGreaterThan(Duration.ofMinutes(59));
            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn("admin", gateway.consolePassword());
            String gapItem = "(?s)<li data-health=\"unknown\">.*no gateway was running";
            assertThat(console.page("/namespaces/" + name))
                    .containsPattern("(?s)<li data-health=\"down\">.*node 1.* reported a failure.*&lt;b&gt;disk full.*"
                            + gapItem);
            // The overview lists an ongoing incident under "Needs attention" instead.
            assertThat(console.page("/"))
                    .containsPattern(gapItem)
                    .doesNotContain("<li data-health=\"down\">")
                    .contains("&lt;b&gt;disk full", "Nothing was recorded before");
        }
    }

    @Test
    @Tag("e2e")
    void h5_changes_areWrittenAtMostEveryTenSeconds_andAreDeletedWithTheNamespace() throws Exception {
        GatewayBuilder builder = OperatedCluster.configure(GatewayBuilder.in(dir))
                .options("--store", "sqlite")
                .options(GatewayBuilder.NO_RATE_LIMITS);
        try (InProcessGateway gateway = builder.start();
                OperatedCluster cluster = new OperatedCluster(gateway, dir);
                OperatedCluster witness = new OperatedCluster(gateway, dir)) {
            gateway.clock().freeze();
            List.of(1, 2).forEach(cluster::startMember);
            cluster.admin.ok("cluster mute " + cluster.name + " --for 1h --reason upgrade");
            NodeCalls.leave(cluster.node(2), 2, request -> request);
            awaitIncidents(cluster.admin, cluster.name, "degraded ongoing stopped");

            // End the first incident, and then cause one in a second cluster. Once that is listed, the recorder has
            // also seen the first one end, although it has not stored the end yet.
            cluster.admin.ok("node revoke " + cluster.name + " 2 --reason retired --yes");
            witness.startMember(1);
            NodeCalls.leave(witness.node(1), 1, request -> request);
            awaitIncidents(witness.admin, witness.name, "down ongoing stopped");
            assertThat(describe(cluster.admin, cluster.name)).containsExactly("degraded ongoing stopped");

            gateway.elapse(WRITE_INTERVAL);
            awaitIncidents(cluster.admin, cluster.name, "degraded ended stopped");
            assertThat(cluster.admin.ok("status --since 1h").out()).contains("went offline (muted: upgrade)");

            new NamespaceFacade(new EnrollingGateway(gateway).admin())
                    .delete(EnrollingGateway.ADMIN, witness.name, true);
            cluster.admin.ok("namespace create " + witness.name);
            assertThat(describe(cluster.admin, witness.name)).isEmpty();
        }
    }

    @Test
    @Tag("e2e")
    void h5_aNewOwner_endsTheIncidentThatTheFormerOwnerHasRecorded() throws Exception {
        GatewayBuilder first =
                OperatedCluster.configure(GatewayBuilder.in(dir.resolve("a")).onEtcd());
        try (InProcessGateway owner = first.start();
                OperatedCluster cluster = new OperatedCluster(owner, dir);
                InProcessGateway standby = OperatedCluster.configure(
                                GatewayBuilder.in(dir.resolve("b")).onEtcd().certs(owner.certs()))
                        .start()) {
            AdminCli admin = AdminCli.at(standby);
            List.of(1, 2).forEach(cluster::startMember);
            NodeCalls.leave(cluster.node(2), 2, request -> request.setFailure("disk full"));
            awaitIncidents(admin, cluster.name, "degraded ongoing reported_failure");

            owner.shutDown();
            admin.ok("node revoke " + cluster.name + " 2 --reason retired --yes");

            awaitIncidents(admin, cluster.name, "degraded ended reported_failure");
        }
    }

    @Test
    @Tag("e2e")
    void h4_aKilledEphemeralNode_stopsDegradingItsCluster_withoutACommit() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .enrollment()
                .options(AdminCli.TOKEN_OPTION, "--heartbeat-interval=1m", "--node-timeout=1h");
        try (InProcessGateway gateway = builder.start()) {
            EnrollingGateway backend = new EnrollingGateway(gateway);
            AdminCli admin = AdminCli.at(gateway);
            String name = backend.newNamespace();
            JoinToken token = backend.token(
                    name, new JoinTokenOptions(null, NodeIdRange.DEFAULT, 2, Duration.ofHours(1), true, ""));
            try (MemberChannel survivor =
                            new EnrollmentClient(name).enroll(gateway, token).connect(gateway);
                    MemberChannel killed =
                            new EnrollmentClient(name).enroll(gateway, token).connect(gateway)) {
                NodeCalls.register(survivor, 1, 101);
                NodeCalls.register(killed, 2, 102);
                for (int minute = 0; minute < 3; minute++) {
                    gateway.elapse(Duration.ofMinutes(1));
                    NodeCalls.heartbeat(survivor, 1, 101);
                }
                assertThat(admin.ok("status " + name).out()).contains("degraded, 1 of 2 ready");
                await().until(() -> describe(admin, name).contains("degraded ongoing no_heartbeats"));

                gateway.elapse(Duration.ofMinutes(2));

                assertThat(admin.ok("status " + name + " --wait 1m").out())
                        .contains("healthy, 1 of 1 ready", "suspected");
                await().until(() -> describe(admin, name).contains("degraded ended no_heartbeats"));
            }
        }
    }

    @Test
    @Tag("e2e")
    void h5_aMemberThatMayBeLeaving_causesAnIncidentOnlyIfItStays() throws Exception {
        try (InProcessGateway gateway =
                        OperatedCluster.configure(GatewayBuilder.in(dir)).start();
                OperatedCluster cluster = new OperatedCluster(gateway, dir);
                OperatedCluster witness = new OperatedCluster(gateway, dir)) {
            gateway.clock().freeze();
            NodeCalls.join(
                    cluster.node(1),
                    1,
                    request -> request.setJoining(false).setMemberOfEpoch(1).setUnready(true));

            // Once the second cluster's incident is listed, the recorder has also seen the first cluster.
            witness.startMember(1);
            NodeCalls.leave(witness.node(1), 1, request -> request);
            awaitIncidents(witness.admin, witness.name, "down ongoing stopped");
            assertThat(describe(cluster.admin, cluster.name)).isEmpty();

            gateway.elapse(Duration.ofSeconds(11));
            awaitIncidents(cluster.admin, cluster.name, "down ongoing cannot_serve");
        }
    }

    private static void awaitIncidents(AdminCli admin, String namespace, String... expected) {
        await().pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(describe(admin, namespace)).containsExactly(expected));
    }

    private static List<String> describe(AdminCli admin, String namespace) throws IOException {
        return incidents(admin, namespace).stream()
                .map(incident -> incident.get("health").asString()
                        + (incident.hasNonNull("end") ? " ended " : " ongoing ")
                        + incident.get("cause").asString())
                .toList();
    }

    private static List<JsonNode> incidents(AdminCli admin, String namespace) throws IOException {
        return admin.ok("status " + namespace + " --since 24h --json").json();
    }

    private static JsonNode revision(OperatedCluster cluster) throws IOException {
        return cluster.asAdministrator("status NAMESPACE --json")
                .json()
                .getFirst()
                .required("revision");
    }

    private static Instant time(JsonNode incident, String field) {
        return Instant.parse(incident.get(field).asString());
    }
}
