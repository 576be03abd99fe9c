package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.SessionState;
import io.rollcall.client.WatchListener;
import io.rollcall.devcerts.Member;
import io.rollcall.systemtests.harness.Calling;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.Tenancy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How the Java client handles failures of its gateway. It is a member again within two heartbeat intervals after the
 * gateway has returned, and loses no heartbeat while one of its addresses serves. Only the long tests assert real times.
 */
class JavaClientIT {
    @TempDir
    private Path dir;

    private static Path credentials(RunningGateway gateway, int node) {
        return gateway.certs().namespace("alpha").nodeDirectory(node);
    }

    private static GatewayClient witness(RunningGateway gateway) {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(credentials(gateway, 2)))
                .build();
    }

    private GatewayBuilder gateway(String heartbeatInterval, String... options) {
        return GatewayBuilder.in(dir)
                .options(LongLeases.withHeartbeatInterval(heartbeatInterval))
                .options(options);
    }

    /** In memory the gateway forgets everything: the node registers again, and is not told to found a second cluster. */
    private void aRestart(
            String store,
            GatewayBuilder builder,
            Callable<RunningGateway> start,
            BiConsumer<MemberNode, GatewayClient> awaitMember)
            throws Exception {
        builder.options("--store", store);
        try (RunningGateway first = start.call();
                MemberNode node = new MemberNode(List.of(first.target()), credentials(first, 1))) {
            node.session().joined();
            ClusterWatch watch = node.client().watch(new WatchListener() {});
            await().until(() -> watch.view().isPresent());
            first.close();
            await().until(() -> node.session().state() == SessionState.DISCONNECTED);
            assertThat(node.session().disconnectedSince()).isPresent();
            Duration age = watch.age().orElseThrow();
            assertThat(watch.view().orElseThrow().nodes()).as("the last view").containsKey(1);
            await().until(() -> watch.age().orElseThrow().compareTo(age) > 0);
            builder.port(first.port());
            try (RunningGateway gateway = start.call();
                    GatewayClient witness = witness(gateway)) {
                awaitMember.accept(node, witness);
                assertThat(node.registrations()).hasSize(store.equals("memory") ? 2 : 1);
                assertThat(node.registrations().subList(1, node.registrations().size()))
                        .noneMatch(again -> again.bootstrap());
                await().until(() -> node.session().disconnectedSince().isEmpty());
                node.close();
                await("the node to leave").until(() -> witness.nodes().nodes().isEmpty());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "memory"})
    void aGatewayThatRestarts_hasItsMemberAgain(String store) throws Exception {
        GatewayBuilder builder = gateway("200ms");
        aRestart(store, builder, builder::start, MemberNode::awaitHeartbeat);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "memory"})
    @Tag("long")
    @Tag("alone")
    void aGatewayThatIsKilled_hasItsMemberAgain_withinTwoIntervals(String store) throws Exception {
        GatewayBuilder builder = gateway("2s");
        aRestart(store, builder, builder::startProcess, MemberNode::awaitMember);
    }

    /** The relay keeps the connection open and forwards nothing, as a stopped process does. */
    @Test
    void aGatewayThatStandsStill_hasItsMemberAgain() throws Exception {
        Semaphore running = new Semaphore(1);
        Relay.Gate whileRunning = () -> {
            running.acquire();
            running.release();
        };
        try (InProcessGateway gateway = gateway("200ms").start();
                Relay relay = new Relay(gateway.port(), whileRunning);
                GatewayClient witness = witness(gateway);
                MemberNode node = new MemberNode(List.of(relay.target()), credentials(gateway, 1))) {
            node.awaitHeartbeat(witness);
            running.acquire();
            try {
                await().until(() -> node.session().state() == SessionState.DISCONNECTED);
            } finally {
                running.release();
            }
            node.awaitHeartbeat(witness);
            assertThat(node.registrations()).as("the same session").hasSize(1);
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void aGatewayThatStandsStillForLongerThanTheTimeout_hasItsMemberAgain_withinTwoIntervals() throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir, "--heartbeat-interval", "2s", "--node-timeout", "10s");
                GatewayClient witness = witness(gateway);
                MemberNode node = new MemberNode(List.of(gateway.target()), credentials(gateway, 1))) {
            node.awaitHeartbeat(witness);
            gateway.process().stop();
            await().pollDelay(Duration.ofSeconds(30)).until(() -> node.session().state() == SessionState.DISCONNECTED);
            gateway.process().resume();
            node.awaitMember(witness);
            assertThat(node.registrations()).as("the same session").hasSize(1);
        }
    }

    /** One of two addresses is lost. Then the node's files are replaced, and its old certificate is revoked. */
    private MemberNode afterALostAddressAndRenewedCredentials(String heartbeatInterval) throws Exception {
        Tenancy files = new Tenancy(dir);
        Member old = files.alpha.node(1);
        try (InProcessGateway gateway = files.gateway(dir)
                        .options(LongLeases.withHeartbeatInterval(heartbeatInterval))
                        .start();
                Relay one = new Relay(gateway.port());
                Relay other = new Relay(gateway.port());
                GatewayClient witness = witness(gateway);
                MemberChannel oldConnection = new MemberChannel(gateway, old).connected();
                MemberNode node = new MemberNode(List.of(one.target(), other.target()), files.alpha.nodeDirectory(1))) {
            node.awaitHeartbeat(witness);
            Relay remaining = one.connections() > 0 ? other : one;
            (remaining == one ? other : one).close();
            node.awaitHeartbeat(witness);
            await().until(() -> remaining.connections() == 1);

            int accepted = remaining.accepted();
            Member renewed = files.alpha.mint(files.alpha.nodeSpec(1));
            Path own = files.alpha.nodeDirectory(1);
            Tenancy.write(own.resolve("cert.pem"), renewed.credential().certificatePem());
            node.awaitHeartbeat(witness);
            Tenancy.write(own.resolve("key.pem"), renewed.credential().keyPem());
            node.awaitHeartbeat(witness);
            Tenancy.write(own.resolve("token.jwt"), renewed.token());
            await("a connection with the new certificate").until(() -> remaining.accepted() > accepted);
            node.awaitHeartbeat(witness);
            node.awaitHeartbeat(witness);
            Tenancy.write(
                    files.crl,
                    files.alpha.issuer().revocationList(old.credential().certificate()));
            gateway.hangUp();
            await("the revocation")
                    .until(() -> Calling.refusal(oldConnection.channel()).matches("(UNAUTHENTICATED|UNAVAILABLE).*"));
            node.awaitHeartbeat(witness);
            assertThat(node.registrations()).hasSize(1);
            return node;
        }
    }

    @Test
    void whileAnAddressServes_noHeartbeatFails_byALostAddress_norByRenewedCredentials() throws Exception {
        assertThat(afterALostAddressAndRenewedCredentials("200ms").failedHeartbeats())
                .isEmpty();
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void whileAnAddressServes_noHeartbeatTimesOut() throws Exception {
        assertThat(afterALostAddressAndRenewedCredentials("2s").lostHeartbeats())
                .isEmpty();
    }

    /** Connections of that age get a GOAWAY, and their streams end a moment later. */
    private GatewayBuilder gatewayWithConnectionAge(String heartbeatInterval, String age) {
        return gateway(heartbeatInterval, "--max-connection-age", age, "--max-connection-age-grace", "200ms");
    }

    @Test
    void aConnectionThatEndsByItsAge_costsNoHeartbeat_andLeavesNothing() throws Exception {
        ClientJvm jvm = new ClientJvm();
        try (InProcessGateway gateway = gatewayWithConnectionAge("200ms", "1s").start();
                Relay relay = new Relay(gateway.port());
                GatewayClient witness = witness(gateway);
                MemberNode node = new MemberNode(List.of(relay.target()), credentials(gateway, 1))) {
            await("two connections to be replaced").until(() -> relay.accepted() > 2);
            node.awaitHeartbeat(witness);
            assertThat(node.failedHeartbeats()).isEmpty();
            assertThat(node.registrations()).hasSize(1);
        }
        jvm.awaitNothingLeft();
    }

    /** The gateway is a process, so that its objects do not count. */
    @Test
    @Tag("long")
    @Tag("alone")
    void connectionsThatEndEveryFiveSeconds_forAMinute_costNoHeartbeat_andLeaveNothing() throws Exception {
        ClientJvm jvm = new ClientJvm();
        try (GatewayProcess gateway = gatewayWithConnectionAge("2s", "5s").startProcess();
                GatewayClient witness = witness(gateway);
                MemberNode node = new MemberNode(List.of(gateway.target()), credentials(gateway, 1))) {
            node.awaitHeartbeat(witness);
            long first = ClientJvm.objects();
            long began = System.nanoTime();
            while (System.nanoTime() - began < Duration.ofMinutes(1).toNanos()) {
                node.awaitHeartbeat(witness);
            }
            assertThat(ClientJvm.objects()).as("live objects of clients").isLessThan(first * 3 / 2);
            assertThat(node.lostHeartbeats()).isEmpty();
            assertThat(node.registrations()).hasSize(1);
        }
        jvm.awaitNothingLeft();
    }
}
