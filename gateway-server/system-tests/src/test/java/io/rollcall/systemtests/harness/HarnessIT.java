package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevNamespace;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the test harness itself, in the areas where a harness bug could make other tests pass by mistake. */
class HarnessIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with("--node-timeout", "60s");

    @Test
    void eachNamespaceParameter_isANewNamespace(InProcessGateway gateway, DevNamespace first, DevNamespace second)
            throws Exception {
        try (MemberChannel firstNode = new MemberChannel(gateway, first.node(1));
                MemberChannel otherNode = new MemberChannel(gateway, second.node(1))) {
            NodeCalls.register(firstNode, 1, 11);

            assertThat(NodeCalls.listed(firstNode)).containsExactly(1);
            assertThat(NodeCalls.listed(otherNode)).isEmpty();
        }
    }

    @Test
    void elapsedTime_countsAgainstLeases_butAJumpDoesNot(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--node-timeout", "60s");
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            gateway.clock().freeze();
            NodeCalls.register(node, 1, 11);

            gateway.clock().jump(Duration.ofHours(1));
            gateway.elapse(Duration.ofSeconds(55));
            assertThat(NodeCalls.heartbeat(node, 1, 11).getStatus()).isEqualTo("acknowledged");

            gateway.elapse(Duration.ofSeconds(61));
            assertThat(NodeCalls.heartbeat(node, 1, 11).getStatus()).isEqualTo("not_found");
        }
    }

    @Test
    void eachGateway_hasItsOwnLog(InProcessGateway otherGateway, @TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            int before = otherGateway.log().size();

            gateway.sendSighup();

            gateway.awaitLogged("SIGHUP");
            assertThat(otherGateway.log().stream().skip(before)).noneMatch(line -> line.contains("SIGHUP"));
        }
    }
}
