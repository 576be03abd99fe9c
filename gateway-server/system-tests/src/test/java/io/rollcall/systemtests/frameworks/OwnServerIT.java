package io.rollcall.systemtests.frameworks;

import static io.rollcall.systemtests.frameworks.MemberProcesses.NODE_TIMEOUT;
import static io.rollcall.systemtests.frameworks.MemberProcesses.OPTIONS;
import static io.rollcall.systemtests.frameworks.MemberProcesses.assertCreatesTheNextCluster;
import static io.rollcall.systemtests.frameworks.MemberProcesses.assertWaitsFor;
import static io.rollcall.systemtests.frameworks.MemberProcesses.execute;

import io.rollcall.client.ClusterMember;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.frameworks.MemberProgram.Server;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.testing.TestPorts;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that listen on all interfaces, at the port of a former member with another address (B4). */
@Tag("e2e")
@EnabledOnOs(OS.LINUX)
class OwnServerIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with(OPTIONS);

    private final int port = TestPorts.reserve();

    @Test
    void b4_twoNodesThatChangeTheirAddress_formTheNextCluster(InProcessGateway gateway, DevNamespace namespace)
            throws Exception {
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace)) {
            changeBothAddresses(nodes, gateway);
        }
    }

    @Test
    void b4_onAGatewayCluster_twoNodesThatChangeTheirAddress_formTheNextCluster(@TempDir Path dir) throws Exception {
        try (TwoGateways gateways = TwoGateways.start(dir);
                MemberProcesses nodes = gateways.nodesAtTheStandby()) {
            changeBothAddresses(nodes, gateways.owner());
        }
    }

    /** Each node reaches its own server at one former address, and the other node's server at the other. */
    private void changeBothAddresses(MemberProcesses nodes, InProcessGateway owner) throws Exception {
        int otherPort = TestPorts.reserve();
        List<ChildProcess> members = List.of(
                nodes.start(1, "127.0.0.2", port, Server.OWN), nodes.start(2, "127.0.0.2", otherPort, Server.OWN));
        members.forEach(member -> member.awaitLine("ready in epoch 1"));
        members.forEach(ChildProcess::kill);
        owner.elapse(NODE_TIMEOUT.plusSeconds(30));

        try (ServerSocket _ = MemberProgram.listen(port)) {
            ChildProcess other = nodes.start(2, "127.0.0.3", otherPort, Server.OWN);
            other.awaitText("127.0.0.2 accepts connections on port " + port);
            ClusterMember waiting = nodes.join(1, port);

            waiting.awaitView(view -> view.epoch() == 2, JvmSetup.TIMEOUT);
            waiting.start(_ -> {});
            other.awaitLine("ready in epoch 2");
        }
    }

    @Test
    void b4_aMemberThatSharesTheNodesPort_keepsItsEpoch(InProcessGateway gateway, DevNamespace namespace)
            throws Exception {
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace);
                ServerSocket _ = MemberProgram.listen(port)) {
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
    void b4_theChildServerOfAKilledMember_keepsItsEpoch(InProcessGateway gateway, DevNamespace namespace)
            throws Exception {
        int ownPort = TestPorts.reserve();
        try (MemberProcesses nodes = new MemberProcesses(gateway, namespace);
                ServerSocket _ = MemberProgram.listen(ownPort)) {
            ChildProcess member = nodes.member(1, port, Server.CHILD);
            String pid = member.awaitLine("child server ").substring("child server ".length());
            ProcessHandle child = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
            ClusterMember waiting;
            try {
                member.kill();
                gateway.elapse(NODE_TIMEOUT.plusSeconds(30));
                waiting = nodes.join(2, ownPort);

                assertWaitsFor(waiting, "127.0.0.2 accepts connections on port " + port);
            } finally {
                child.destroyForcibly();
            }
            assertCreatesTheNextCluster(waiting);
        }
    }
}
