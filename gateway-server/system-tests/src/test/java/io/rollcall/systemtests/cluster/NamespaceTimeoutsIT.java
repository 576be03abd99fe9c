package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.cluster.GatewayPair.startFrozen;
import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a namespace, alpha, that has its own timeout. The namespace beta has the gateway-wide timeout of 40 s. */
class NamespaceTimeoutsIT {
    private static final String[] DEFAULTS = {"--heartbeat-interval=4s", "--node-timeout=40s"};

    @TempDir
    private Path dir;

    private TenantFiles files;

    @BeforeEach
    void createFiles() throws IOException {
        files = new TenantFiles(dir);
    }

    @Test
    void t1_aLoweredTimeout_appliesWithoutARestart_andShortensNoLeaseAfterOne() throws Exception {
        GatewayBuilder builder = files.gateway(dir).options(DEFAULTS).options("--store=sqlite");
        try (InProcessGateway gateway = startFrozen(builder);
                MemberChannel running = node(gateway, 1);
                MemberChannel silent = node(gateway, 2);
                MemberChannel fresh = node(gateway, 3);
                MemberChannel legacy = node(gateway, 4);
                MemberChannel beta = new MemberChannel(gateway, files.beta.node(1))) {
            register(running, 1, 11);
            register(silent, 2, 22);
            assertThat(heartbeat(running, 1, 11).getNodeTimeoutMs()).isEqualTo(40_000);

            setAlphaTimeout("10s");
            gateway.sendSighup();
            await("the new timing").until(() -> {
                gateway.elapse(Duration.ZERO);
                return heartbeat(running, 1, 11).getNodeTimeoutMs() == 10_000;
            });
            assertTiming(running, 10_000);
            assertThat(register(fresh, 3, 33).getNodeTimeoutMs()).isEqualTo(10_000);
            assertThat(register(legacy, 4, 0).getNodeTimeoutMs()).isEqualTo(40_000);
            assertThat(register(beta, 1, 11).getNodeTimeoutMs()).isEqualTo(40_000);
        }
        try (InProcessGateway restarted = startFrozen(builder);
                MemberChannel alpha = node(restarted, 1);
                MemberChannel beta = new MemberChannel(restarted, files.beta.node(1))) {
            assertThat(secondsUntilExpiry(restarted, alpha, 3)).isLessThanOrEqualTo(11);
            restarted.elapse(Duration.ofSeconds(15));
            assertThat(listed(alpha)).containsExactly(1, 2, 4);
            assertThat(listed(beta)).containsExactly(1);
            restarted.elapse(Duration.ofSeconds(16));
            assertThat(listed(alpha)).isEmpty();
            assertThat(listed(beta)).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void t1_twoNamespaces_expireByTheirOwnTimeouts_afterATakeover_evenIfOneWasLowered() throws Exception {
        setAlphaTimeout("20s");
        try (InProcessGateway owner = startFrozen(
                        first(dir, DEFAULTS).certs(files.certs).options("--config", files.yaml.toString()));
                InProcessGateway standby = startFrozen(second(owner, dir, DEFAULTS));
                MemberChannel alpha = node(standby, 1);
                MemberChannel beta = new MemberChannel(standby, files.beta.node(1))) {
            register(alpha, 1, 11);
            register(beta, 1, 11);
            assertTiming(alpha, 20_000);
            setAlphaTimeout("10s");
            standby.apply(files.yaml);

            owner.shutDown();
            await("the takeover").until(() -> standby.ownedSlots() == RunningGateway.SLOTS);

            assertThat(secondsUntilExpiry(standby, alpha, 1)).isGreaterThanOrEqualTo(20);
            assertThat(secondsUntilExpiry(standby, beta, 1)).isEqualTo(20);
        }
    }

    private void setAlphaTimeout(String timeout) throws IOException {
        TenantFiles.write(files.yaml, files.withAlphaSetting("heartbeat-interval: 2s\n    node-timeout: " + timeout));
    }

    /** Checks the replies to a repeated registration, a unary heartbeat and a streamed heartbeat of node 1. */
    private static void assertTiming(MemberChannel node, long timeoutMillis) throws Exception {
        assertThat(register(node, 1, 11).getNodeTimeoutMs()).isEqualTo(timeoutMillis);
        var stream = GatewayServiceGrpc.newBlockingV2Stub(node.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .keepAlive();
        stream.write(
                HeartbeatRequest.newBuilder().setNodeId(1).setIncarnation(11).build());
        for (HeartbeatResponse reply : List.of(stream.read(), heartbeat(node, 1, 11))) {
            assertThat(reply.getHeartbeatIntervalMs()).isEqualTo(2_000);
            assertThat(reply.getNodeTimeoutMs()).isEqualTo(timeoutMillis);
        }
        stream.cancel("the test has read the reply", null);
    }

    private static long secondsUntilExpiry(InProcessGateway gateway, MemberChannel observer, int node) {
        long seconds = 0;
        while (listed(observer).contains(node)) {
            assertThat(++seconds).as("seconds on the gateway's clock").isLessThan(200);
            gateway.elapse(Duration.ofSeconds(1));
        }
        return seconds;
    }
}
