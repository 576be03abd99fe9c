package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevNamespace;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks the parts of the harness that could make other tests pass by mistake. */
class HarnessIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with("--node-timeout", "60s");

    @Test
    void eachNamespaceParameter_isANewNamespace(InProcessGateway gateway, DevNamespace first, DevNamespace second)
            throws Exception {
        try (MemberChannel one = new MemberChannel(gateway, first.node(1));
                MemberChannel other = new MemberChannel(gateway, second.node(1))) {
            NodeCalls.register(one, 1, 11);

            assertThat(NodeCalls.listed(one)).containsExactly(1);
            assertThat(NodeCalls.listed(other)).isEmpty();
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
            assertThat(NodeCalls.beat(node, 1, 11).getStatus()).isEqualTo("acknowledged");

            gateway.elapse(Duration.ofSeconds(61));
            assertThat(NodeCalls.beat(node, 1, 11).getStatus()).isEqualTo("not_found");
        }
    }

    @Test
    void eachGateway_hasItsOwnLog(InProcessGateway other, @TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            int before = other.log().size();

            gateway.hangUp();

            gateway.awaitLogged("SIGHUP");
            assertThat(other.log().stream().skip(before)).noneMatch(line -> line.contains("SIGHUP"));
        }
    }
}
