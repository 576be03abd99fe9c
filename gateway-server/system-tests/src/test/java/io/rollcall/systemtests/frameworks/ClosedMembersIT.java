package io.rollcall.systemtests.frameworks;

import static io.rollcall.systemtests.frameworks.MemberProcesses.NODE_TIMEOUT;
import static io.rollcall.systemtests.frameworks.MemberProcesses.OPTIONS;
import static io.rollcall.systemtests.frameworks.MemberProcesses.assertCreatesTheNextCluster;
import static io.rollcall.systemtests.frameworks.MemberProcesses.assertWaitsFor;
import static io.rollcall.systemtests.frameworks.MemberProcesses.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.frameworks.MemberProgram.Server;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.testing.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a process which has closed its member, and lives on, does not prevent the next cluster (B4). */
@Tag("e2e")
@EnabledOnOs(OS.LINUX)
class ClosedMembersIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with(OPTIONS);

    private final int port = TestPorts.reserve();

    @Test
    void b4_anExpiredMember_isWaitedFor_untilItIsClosed(InProcessGateway gateway, DevNamespace namespace)
            throws Exception {
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace)) {
            closeAfterExpiry(nodes, gateway);
        }
    }

    @Test
    void b4_onAGatewayCluster_anExpiredMember_isWaitedFor_untilItIsClosed(@TempDir Path dir) throws Exception {
        try (TwoGateways gateways = TwoGateways.start(dir);
                MemberProcesses nodes = gateways.nodesAtTheStandby()) {
            closeAfterExpiry(nodes, gateways.owner());
        }
    }

    private void closeAfterExpiry(MemberProcesses nodes, InProcessGateway owner) throws Exception {
        ChildProcess member = nodes.member(1, port, Server.NONE);
        execute(member, "silence");
        owner.elapse(NODE_TIMEOUT.plusSeconds(30));
        ClusterMember waiting = nodes.join(2, port);
        assertWaitsFor(waiting, "PID " + member.pid());

        execute(member, "close");

        assertCreatesTheNextCluster(waiting);
        assertThat(member.isAlive()).isTrue();
    }

    @Test
    void b4_anExpiredMemberThatIsClosed_butStillServes_keepsItsEpoch(InProcessGateway gateway, DevNamespace namespace)
            throws Exception {
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace)) {
            ChildProcess member = nodes.member(1, port, Server.OWN);
            execute(member, "silence");
            gateway.elapse(NODE_TIMEOUT.plusSeconds(30));
            execute(member, "close");

            ClusterMember waiting = nodes.join(2, port);

            assertWaitsFor(waiting, "127.0.0.2 accepts connections on port " + port);
            member.kill();
            assertCreatesTheNextCluster(waiting);
        }
    }

    @Test
    void b4_aReplacedMember_isWaitedFor_whileItIsPaused_andUntilItIsClosed(
            InProcessGateway gateway, DevNamespace namespace) throws Exception {
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace)) {
            ChildProcess member = nodes.member(1, port, Server.NONE);
            member.pause();
            ClusterMember successor = nodes.join(1, port);
            assertWaitsFor(successor, "PID " + member.pid());
            member.resume();
            member.awaitLine("ended: ");
            assertWaitsFor(successor, "PID " + member.pid());

            execute(member, "close");

            assertCreatesTheNextCluster(successor);
            assertThat(member.isAlive()).isTrue();
        }
    }

    @Test
    void b4_aCloseWhileTheGatewayRestarts_arrivesLater_andKeepsNoJvmAlive(@TempDir Path dir) throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options(OPTIONS).port(TestPorts.reserve());
        try (InProcessGateway first = builder.start();
                MemberProcesses nodes = new MemberProcesses(first, first.certs().namespace("alpha"));
                MemberProcesses others =
                        new MemberProcesses(first, first.certs().namespace("beta"))) {
            ChildProcess exiting = others.start(1, "127.0.0.2", port, Server.NONE);
            ChildProcess member = nodes.member(1, port, Server.NONE);
            exiting.awaitLine("ready in epoch 1");
            first.shutDown();

            execute(member, "close");
            execute(exiting, "close");
            exiting.type("exit");
            assertThat(exiting.exitCode()).isZero();

            try (InProcessGateway _ = builder.start()) {
                await("the client's threads to terminate").until(() -> {
                    member.type("threads");
                    return member.lines().contains("running: []");
                });
                try (ClusterMember next = nodes.join(2, port)) {
                    assertCreatesTheNextCluster(next);
                }
            }
        }
    }
}
