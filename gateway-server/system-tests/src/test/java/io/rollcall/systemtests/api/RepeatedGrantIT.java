package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts the bootstrap node of a cluster whose nodes have their own legacy stubs, and so send no incarnation (B1). */
@Tag("e2e")
class RepeatedGrantIT {
    @TempDir
    private Path dir;

    @Test
    void b1_aRestartedLegacyNode_joinsItsCluster_evenAfterTheGatewayHasRestarted() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--store", "sqlite");
        try (InProcessGateway gateway = builder.start()) {
            formCluster(gateway);
        }
        try (InProcessGateway gateway = builder.start();
                MemberChannel one = NodeCalls.node(gateway, 1)) {
            assertThat(NodeCalls.register(one, 1, 0).getIsBootstrap()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"once", "when-empty"})
    void b1_aHeartbeatThroughAStandby_countsToo(String policy) throws Exception {
        String[] options = {"--bootstrap-policy=" + policy, "--cluster-lease-ttl=60s"};
        try (InProcessGateway owner = GatewayBuilder.in(dir.resolve("a"))
                        .onEtcd()
                        .options(options)
                        .start();
                InProcessGateway standby = GatewayBuilder.in(dir.resolve("b"))
                        .onEtcd()
                        .certs(owner.certs())
                        .options(options)
                        .start()) {
            formCluster(standby);
        }
    }

    private static void formCluster(InProcessGateway gateway) throws Exception {
        try (MemberChannel one = NodeCalls.node(gateway, 1);
                MemberChannel two = NodeCalls.node(gateway, 2)) {
            NodeCalls.register(one, 1, 0);
            NodeCalls.register(two, 2, 0);
            for (int retry = 0; retry < 2; retry++) {
                assertThat(NodeCalls.register(one, 1, 0).getIsBootstrap())
                        .as("the reply may have been lost")
                        .isTrue();
            }

            NodeCalls.heartbeat(one, 1, 0);

            assertThat(NodeCalls.register(one, 1, 0).getIsBootstrap()).isFalse();
        }
    }
}
