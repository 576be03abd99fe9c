package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.admin.backend.events.ReplicatedEvents;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Events page of two gateways on a real etcd. */
class ClusterEventsIT {
    private static final String LOCAL = " <span class=\"tag\" title=\"Other gateways do not list this event\">local";

    @Test
    @Tag("long")
    void everyGatewayListsEachChangeOnce_acrossAHandoverAndARestart(@TempDir Path dir) throws Exception {
        try (InProcessGateway first = first(dir).start();
                InProcessGateway other = second(first, dir).start();
                MemberChannel node1 = node(other, 1);
                MemberChannel node2 = node(other, 2)) {
            ConsoleHttp console = new ConsoleHttp(other);
            console.signIn("admin", first.consolePassword());
            register(node1, 1, 11);
            assertThat(console.page("/events"))
                    .containsOnlyOnce("Node 1 registered")
                    .doesNotContain("Node 1 registered" + LOCAL);
            await().until(() -> console.page("/events?kind=all").contains("signed in" + LOCAL));
            assertThat(changes(first, console))
                    .containsOnlyOnce("Node 1 registered")
                    .doesNotContain("not recorded here");
            assertThat(changes(other, console)).contains("not recorded here");

            // Gateways poll the owners, so an owner that stops within a second of its start is never named.
            await().during(ReplicatedEvents.OWNER_CHECK_INTERVAL.multipliedBy(3))
                    .until(() -> console.page("/gateways").contains(":" + first.port()));
            first.shutDown();
            register(node2, 2, 22);
            await().untilAsserted(() -> assertThat(console.page("/events"))
                    .containsPattern("This gateway took over the namespace from gateway \\S+:" + first.port() + "\\b"));
            await().until(() ->
                    console.page("/events?kind=all").contains("This gateway became the owner of the namespace"));
            assertThat(changes(other, console))
                    .containsOnlyOnce("Node 1 registered")
                    .containsOnlyOnce("Node 2 registered");
            assertThat(console.submit("/namespaces/alpha/evict-nodes?node=2", Map.of("reason", "a test"))
                            .statusCode())
                    .isEqualTo(303);

            try (InProcessGateway restarted = first(dir).certs(first.certs()).start()) {
                assertThat(changes(restarted, console))
                        .containsOnlyOnce("Node 1 registered")
                        .containsOnlyOnce("Node 2 registered")
                        .containsOnlyOnce("Node 2 was evicted");
                assertThat(withSessionOf(console, restarted).page("/events?kind=all"))
                        .contains("so that another gateway can take it over")
                        .doesNotContain("stopped serving");
            }
        }
    }

    private static String changes(InProcessGateway gateway, ConsoleHttp signedIn) throws Exception {
        return withSessionOf(signedIn, gateway).page("/events?kind=change");
    }

    private static ConsoleHttp withSessionOf(ConsoleHttp signedIn, InProcessGateway gateway) throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.setCookie(signedIn.cookie());
        return console;
    }
}
