package io.rollcall.systemtests.api;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.SessionEnd;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the alarm that the gateway raises when two machines use the same node certificate. The test simulates two
 * processes that restart automatically. Whenever one process registers, it replaces the other's session. The other
 * process then restarts and registers again.
 */
@Tag("e2e")
class DuplicateNodesIT {
    private static final String ALARM_TEXT =
            "alpha: two processes are alternately registering as node 1 (10.0.0.1:5000)";

    @TempDir
    private Path dir;

    @Test
    void duplicateNodes_areReportedInTheLogConsoleAndMetrics_butARestartingNodeIsNot() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel first = node(gateway, 1);
                MemberChannel second = node(gateway, 1);
                MemberChannel restarting = node(gateway, 2)) {
            gateway.clock().freeze();
            for (long restart = 1; restart <= 10; restart++) {
                register(restarting, 2, 100 + restart);
                heartbeat(restarting, 2, 100 + restart);
            }
            register(first, 1, 1);
            List<MemberChannel> alternating = List.of(second, first);
            for (int replaced = 1; replaced <= 3; replaced++) {
                register(alternating.get((replaced + 1) % 2), 1, replaced + 1);
                assertThat(heartbeat(alternating.get(replaced % 2), 1, replaced).getEnded())
                        .isEqualTo(SessionEnd.SESSION_END_REPLACED);
            }
            gateway.awaitLogged(ALARM_TEXT);
            assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_alarm{namespace=\"alpha\",type=\"duplicate_node\"} 1")
                    .doesNotContain("rollcall_alarm{namespace=\"beta\",type=\"duplicate_node\"}");
            ConsoleHttp console = new ConsoleHttp(gateway);
            assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            assertThat(console.page("/api/v1/namespaces/alpha"))
                    .contains("two processes are alternately registering as node 1 (10.0.0.1:5000)")
                    .contains("find the second machine with this node's certificate")
                    .doesNotContain("as node 2");
            assertThat(console.page("/api/v1/namespaces/beta")).doesNotContain("two processes");
        }
    }
}
