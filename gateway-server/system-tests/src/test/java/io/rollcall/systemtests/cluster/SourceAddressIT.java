package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GetNodesRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the proxies connect from further loopback addresses")
class SourceAddressIT {
    private static final String BALANCER = "127.0.0.2";
    private static final String NAT = "127.0.0.3";

    @Test
    void theSource_passesALoadBalancerAndAStandby_survivesARestart_andIsHiddenFromNodes(@TempDir Path dir)
            throws Exception {
        GatewayBuilder builder = GatewayPair.first(dir);
        try (InProcessGateway owner = builder.start();
                InProcessGateway standby = GatewayPair.second(owner, dir, "--proxy-protocol-from=" + BALANCER)
                        .start();
                HaProxy balancer = new HaProxy(dir, List.of(standby), BALANCER);
                HaProxy nat = new HaProxy(dir.resolve("b"), "https://" + balancer.target(), NAT, "");
                MemberChannel node = NodeCalls.nodeVia(nat.target(), standby, 1)) {
            await().ignoreExceptions().untilAsserted(() -> NodeCalls.register(node, 1, 11));
            assertThat(NodeCalls.stub(node).getNodes(GetNodesRequest.getDefaultInstance()))
                    .asString()
                    .contains("10.0.0.1")
                    .doesNotContain(NAT);
        }

        try (InProcessGateway gateway = builder.start()) {
            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn("admin", gateway.consolePassword());
            ApiClient api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), console.addToken("job"));
            assertThat(api.ok("GET /namespaces/alpha/nodes/1").findValuesAsString("source_address"))
                    .containsExactly(NAT);
            assertThat(api.ok("GET /namespaces/alpha/status").get("issues")).isEmpty();
            assertThat(console.page("/namespaces/alpha/nodes/1")).contains(NAT + "</code></dd>");

            try (MemberChannel moved = NodeCalls.node(gateway, 1)) {
                NodeCalls.listed(moved);
                assertThat(console.page("/namespaces/alpha/nodes/1"))
                        .containsPattern("Source address.*" + NAT + ".*now connected from.*127.0.0.1");
            }
        }
    }
}
