package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests how the gateways on a real etcd report a gateway that was killed or stopped. */
@Tag("long")
class AbsentGatewayIT {
    private static final String ALARM = "type=\"gateway_missing\"} 1.0";

    @TempDir
    private Path dir;

    private static ConsoleHttp signIn(RunningGateway gateway, String password) throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        assertThat(console.signIn("admin", password)).isEqualTo(303);
        return console;
    }

    private static Optional<JsonNode> row(ConsoleHttp console, RunningGateway gateway) throws Exception {
        return new ObjectMapper()
                .readTree(console.page("/api/v1/gateways"))
                .get("gateways")
                .valueStream()
                .filter(row -> row.path("node_address").asString().equals(gateway.target()))
                .findFirst();
    }

    private static JsonNode awaitState(ConsoleHttp console, RunningGateway gateway, String state) {
        return await(gateway.target() + " to be listed as " + state)
                .until(
                        () -> row(console, gateway)
                                .filter(row -> row.path("state").asString().equals(state)),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static void awaitAlarm(RunningGateway gateway, boolean isRaised) {
        await().until(() -> ConsoleHttp.scrape(gateway).contains(ALARM) == isRaised);
    }

    @Test
    void aKilledGateway_isLostAtEveryGateway_untilItIsDismissed() throws Exception {
        try (GatewayProcess killed = first(dir).startProcess()) {
            JsonNode lost;
            try (InProcessGateway survivor = second(killed, dir).start()) {
                ConsoleHttp console = signIn(survivor, killed.consolePassword());
                awaitState(console, killed, "running");
                try (MemberChannel node = node(survivor, 1)) {
                    register(node, 1, 11); // Opens the peer link, through which the survivor detects the exit.
                }
                killed.process().kill();
                killed.process().exitCode();

                lost = awaitState(console, killed, "lost");
                assertThat(Instant.parse(lost.path("reported_at").asString()))
                        .isBetween(Instant.parse(lost.path("started_at").asString()), Instant.now());
                awaitAlarm(survivor, true);
                assertThat(console.page("/")).contains("redundancy is lost", killed.target());
            }

            String id = lost.path("id").asString();
            try (InProcessGateway restarted = second(killed, dir).start();
                    InProcessGateway third =
                            second(killed, dir.resolve("third")).start()) {
                ConsoleHttp console = signIn(third, ConsoleHttp.PASSWORD);
                assertThat(awaitState(console, killed, "lost")).isEqualTo(lost);
                awaitAlarm(restarted, true);
                awaitAlarm(third, true);

                assertThat(console.submit("/gateways/" + id + "/dismiss", Map.of("reason", "retired"))
                                .statusCode())
                        .isEqualTo(303);
                assertThat(row(console, killed)).isEmpty();
                awaitAlarm(restarted, false);
                assertThat(new AuditLines(third.dataDir()).text()).contains("dismiss-gateway", "retired");
            }
        }
    }

    @Test
    void aStoppedGateway_raisesTheAlarmOnlyAfterTenMinutes_andANewGatewayAtItsAddressReplacesIt() throws Exception {
        InProcessGateway stopped = first(dir).start();
        try (stopped) {
            // The only gateway has nothing to hand over, but must still record that its shutdown was graceful.
            awaitState(signIn(stopped, stopped.consolePassword()), stopped, "running");
        }
        try (InProcessGateway survivor = second(stopped, dir).start()) {
            ConsoleHttp console = signIn(survivor, ConsoleHttp.PASSWORD);
            String id = awaitState(console, stopped, "stopped").path("id").asString();
            assertThat(ConsoleHttp.scrape(survivor)).doesNotContain(ALARM);

            survivor.clock().stepWallClock(Duration.ofMinutes(10));
            awaitAlarm(survivor, true);

            try (InProcessGateway replacement =
                    second(stopped, dir.resolve("new")).port(stopped.port()).start()) {
                awaitState(console, replacement, "running");
                assertThat(console.page("/api/v1/gateways")).doesNotContain(id);
                awaitAlarm(survivor, false);
            }
        }
    }
}
