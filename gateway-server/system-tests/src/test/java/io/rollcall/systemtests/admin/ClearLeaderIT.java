package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clears a wrong term with the command line, while the real leader keeps running. */
class ClearLeaderIT {
    @TempDir
    private Path dir;

    @Test
    void l1_d1_afterAWrongTermIsCleared_theRealLeaderIsRecordedAgain() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir);
        DevCerts certs;
        try (InProcessGateway gateway = builder.start()) {
            certs = gateway.certs();
            clearWrongTerm(gateway, gateway);
        }
        assertClearedAfterRestart(builder.certs(certs));
    }

    @Test
    @Tag("e2e")
    void l1_d1_aStandby_forwardsTheRequestToTheOwner() throws Exception {
        DevCerts certs;
        try (InProcessGateway owner = onEtcd("a").start();
                InProcessGateway standby = onEtcd("b").certs(owner.certs()).start()) {
            certs = owner.certs();
            assertThat(standby.ownedSlots()).isZero();
            clearWrongTerm(owner, standby);
        }
        assertClearedAfterRestart(onEtcd("a").certs(certs));
    }

    private GatewayBuilder onEtcd(String name) {
        return GatewayBuilder.in(dir.resolve(name)).onEtcd().options("--cluster-lease-ttl=60s", "--peer-port=0");
    }

    /** Leaves the namespace without a leader and a term. */
    private void clearWrongTerm(InProcessGateway owner, InProcessGateway gateway) throws Exception {
        ConsoleHttp console = new ConsoleHttp(owner);
        console.signIn("admin", owner.consolePassword());
        String token = console.addToken("ops", "operator");
        AdminCli cli =
                AdminCli.create(dir, gateway.consoleUrl(), gateway.certs().dir().resolve("gateway/ca.pem"), token);
        try (GatewayClient client = client(gateway);
                MemberChannel other = NodeCalls.node(gateway, 2)) {
            ClusterMember member = client.join(NodeDescription.of("10.0.0.1", 5000), new SessionListener() {});
            member.reportReady(member.awaitStart(JvmSetup.TIMEOUT), JvmSetup.TIMEOUT);
            member.reportLeader(1, OptionalLong.of(5));
            awaitTerm(member, 5);
            NodeCalls.register(other, 2, 22);
            NodeCalls.reportLeader(other, 2, 22, Long.MAX_VALUE);
            awaitTerm(member, Long.MAX_VALUE);

            cli.ok("cluster clear-leader alpha --reason mistake --yes");

            awaitTerm(member, 5);
            assertThat(member.view().orElseThrow().leaderId()).hasValue(1);
            assertThat(member.view().orElseThrow().revision().epoch()).isOne();
            assertThat(NodeCalls.heartbeat(other, 2, 22).getStatus()).isEqualTo("acknowledged");
        }
        new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), token)
                .ok("POST /namespaces/alpha/clear-leader", "{'reason': 'again'}");
        assertThat(new AuditLines(owner.dataDir()).text()).contains("ClearLeader", "console/token/ops", "mistake");
    }

    private static void awaitTerm(ClusterMember member, long term) {
        await().until(() -> member.view().filter(view -> view.term() == term).isPresent());
    }

    private static void assertClearedAfterRestart(GatewayBuilder builder) throws Exception {
        try (InProcessGateway gateway = builder.start();
                GatewayClient client = client(gateway)) {
            assertThat(client.leader().term()).isZero();
            assertThat(client.nodes().find(2)).isPresent();
        }
    }

    private static GatewayClient client(InProcessGateway gateway) throws Exception {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(
                        gateway.certs().namespace("alpha").nodeDirectory(1)))
                .build();
    }
}
