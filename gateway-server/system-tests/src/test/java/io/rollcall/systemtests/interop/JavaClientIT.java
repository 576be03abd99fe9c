package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionState;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.systemtests.harness.ClientResources;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the Java client handles gateway failures. The client's node must be a cluster member again within two
 * heartbeat intervals after the gateway recovers. No heartbeat may fail while at least one gateway address works. Only
 * the tests tagged {@code long} check the time limits.
 */
class JavaClientIT {
    @TempDir
    private Path dir;

    private static Path credentials(RunningGateway gateway, int node) {
        return gateway.certs().namespace("alpha").nodeDirectory(node);
    }

    private static GatewayClient newObserver(RunningGateway gateway) {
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

    /**
     * Restarts the gateway and asserts that the node recovers. With the in-memory store, the restart loses all state,
     * so the node must register again. That second registration must not make the node bootstrap a new cluster.
     */
    private void assertRecoversFromRestart(
            String store,
            GatewayBuilder builder,
            Callable<RunningGateway> start,
            BiConsumer<MemberNode, GatewayClient> awaitMember)
            throws Exception {
        builder.options("--store", store);
        try (RunningGateway first = start.call();
                MemberNode node = new MemberNode(List.of(first.target()), credentials(first, 1))) {
            node.session().markJoined();
            ClusterWatch watch = node.client().watch();
            await().until(() -> watch.view().isPresent());
            first.close();
            await().until(() -> node.session().state() == SessionState.DISCONNECTED);
            assertThat(node.session().disconnectedSince()).isPresent();
            Duration age = watch.age().orElseThrow();
            assertThat(watch.view().orElseThrow().nodes())
                    .as("the watch keeps its last view during the outage")
                    .containsKey(1);
            await().until(() -> watch.age().orElseThrow().compareTo(age) > 0);
            builder.port(first.port());
            try (RunningGateway gateway = start.call();
                    GatewayClient observer = newObserver(gateway)) {
                awaitMember.accept(node, observer);
                // The listener runs on its own thread, so it may learn of a registration after the first heartbeat.
                await().untilAsserted(() -> assertThat(node.registrations()).hasSize(store.equals("memory") ? 2 : 1));
                assertThat(node.registrations().subList(1, node.registrations().size()))
                        .noneMatch(registration -> registration.bootstrap());
                await().until(() -> node.session().disconnectedSince().isEmpty());
                node.close();
                await("the node to leave").until(() -> observer.nodes().nodes().isEmpty());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "memory"})
    @Tag("e2e")
    void afterAGatewayRestart_theNodeRecovers(String store) throws Exception {
        GatewayBuilder builder = gateway("200ms");
        assertRecoversFromRestart(store, builder, builder::start, MemberNode::awaitHeartbeat);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "memory"})
    @Tag("long")
    @Tag("alone")
    void afterTheGatewayIsKilled_theNodeRecoversWithinTwoIntervals(String store) throws Exception {
        GatewayBuilder builder = gateway("2s");
        assertRecoversFromRestart(store, builder, builder::startProcess, MemberNode::awaitRecovery);
    }

    @Test
    void aResponseLargerThanMaxMessageBytes_failsTheCall() throws Exception {
        try (InProcessGateway gateway = gateway("2s").start();
                GatewayClient node = newObserver(gateway);
                GatewayClient limited = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(credentials(gateway, 1)))
                        .maxMessageBytes(1024)
                        .build()) {
            assertThat(limited.nodes().nodes()).isEmpty();

            node.register(NodeDescription.of("10.0.0.2", 5000).metadata(Map.of("padding", "x".repeat(1024))));

            assertThat(node.nodes().nodes()).hasSize(1);
            assertThatThrownBy(limited::nodes)
                    .isInstanceOf(GatewayException.class)
                    .hasMessageContaining("maximum size 1024");
        }
    }

    /** Simulates a hung gateway with a TCP relay that keeps the connection open but stops forwarding data. */
    @Test
    @Tag("e2e")
    void afterAGatewayHang_theNodeResumesItsSession() throws Exception {
        Semaphore running = new Semaphore(1);
        Relay.ChunkHook whileRunning = () -> {
            running.acquire();
            running.release();
        };
        try (InProcessGateway gateway = gateway("200ms").start();
                Relay relay = new Relay(gateway.port(), whileRunning);
                GatewayClient observer = newObserver(gateway);
                MemberNode node = new MemberNode(List.of(relay.target()), credentials(gateway, 1))) {
            node.awaitHeartbeat(observer);
            running.acquire();
            try {
                await().until(() -> node.session().state() == SessionState.DISCONNECTED);
            } finally {
                running.release();
            }
            node.awaitHeartbeat(observer);
            assertThat(node.registrations())
                    .as("the node resumed its session without registering again")
                    .hasSize(1);
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void afterAHangLongerThanTheNodeTimeout_theNodeResumesWithinTwoIntervals() throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir, "--heartbeat-interval", "2s", "--node-timeout", "10s");
                GatewayClient observer = newObserver(gateway);
                MemberNode node = new MemberNode(List.of(gateway.target()), credentials(gateway, 1))) {
            node.awaitHeartbeat(observer);
            gateway.process().pause();
            await().pollDelay(Duration.ofSeconds(30)).until(() -> node.session().state() == SessionState.DISCONNECTED);
            gateway.process().resume();
            node.awaitRecovery(observer);
            assertThat(node.registrations())
                    .as("the node resumed its session without registering again")
                    .hasSize(1);
        }
    }

    /**
     * Starts a node that has two TCP relays to the gateway, and shuts down the relay that is in use. Then replaces the
     * node's credential files and revokes its old certificate. Closes the node and returns it, so that the caller can
     * check for failed heartbeats.
     */
    private MemberNode loseAnAddressAndRenewCredentials(String heartbeatInterval) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        DevCredentials old = files.alpha.node(1);
        try (InProcessGateway gateway = files.gateway(dir)
                        .options(LongLeases.withHeartbeatInterval(heartbeatInterval))
                        .start();
                Relay firstRelay = new Relay(gateway.port());
                Relay secondRelay = new Relay(gateway.port());
                GatewayClient observer = newObserver(gateway);
                MemberChannel oldConnection = new MemberChannel(gateway, old).connected();
                MemberNode node = new MemberNode(
                        List.of(firstRelay.target(), secondRelay.target()), files.alpha.nodeDirectory(1))) {
            node.awaitHeartbeat(observer);
            Relay remaining = firstRelay.connections() > 0 ? secondRelay : firstRelay;
            (remaining == firstRelay ? secondRelay : firstRelay).close();
            node.awaitHeartbeat(observer);
            await().until(() -> remaining.connections() == 1);

            int accepted = remaining.accepted();
            DevCredentials renewed = files.alpha.mint(files.alpha.nodeSpec(1));
            Path nodeDirectory = files.alpha.nodeDirectory(1);
            TenantFiles.write(
                    nodeDirectory.resolve("cert.pem"), renewed.credential().certificatePem());
            node.awaitHeartbeat(observer);
            TenantFiles.write(
                    nodeDirectory.resolve("key.pem"), renewed.credential().keyPem());
            node.awaitHeartbeat(observer);
            TenantFiles.write(nodeDirectory.resolve("token.jwt"), renewed.token());
            await("a connection with the new certificate").until(() -> remaining.accepted() > accepted);
            node.awaitHeartbeat(observer);
            node.awaitHeartbeat(observer);
            TenantFiles.write(
                    files.crl,
                    TestCrls.of(files.alpha.issuer(), old.credential().certificate()));
            gateway.sendSighup();
            await("the revocation")
                    .until(() ->
                            StatsCalls.refusal(oldConnection.channel()).matches("(UNAUTHENTICATED|UNAVAILABLE).*"));
            node.awaitHeartbeat(observer);
            assertThat(node.registrations()).hasSize(1);
            return node;
        }
    }

    @Test
    @Tag("e2e")
    void losingOneAddressAndRenewingCredentials_failsNoHeartbeat() throws Exception {
        assertThat(loseAnAddressAndRenewCredentials("200ms").failedHeartbeats()).isEmpty();
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void losingOneAddressAndRenewingCredentials_causesNoHeartbeatTimeout() throws Exception {
        assertThat(loseAnAddressAndRenewCredentials("2s").lostHeartbeats()).isEmpty();
    }

    /**
     * Configures a gateway that sends GOAWAY when a connection reaches the given age, and closes the connection's
     * streams 10 s later.
     */
    private GatewayBuilder gatewayWithConnectionAge(String heartbeatInterval, String age) {
        return gateway(heartbeatInterval, "--max-connection-age", age);
    }

    @Test
    @Tag("long") // Waits twice for the grace period of 10 s.
    void reachingMaxConnectionAge_losesNoHeartbeat_andLeaksNothing() throws Exception {
        ClientResources resources = new ClientResources();
        try (InProcessGateway gateway = gatewayWithConnectionAge("200ms", "1s").start();
                Relay relay = new Relay(gateway.port());
                GatewayClient observer = newObserver(gateway);
                MemberNode node = new MemberNode(List.of(relay.target()), credentials(gateway, 1))) {
            long start = System.nanoTime();
            await("two connections to be replaced").until(() -> relay.accepted() > 2);
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the grace period")
                    .isGreaterThan(Duration.ofSeconds(10));
            node.awaitHeartbeat(observer);
            assertThat(node.failedHeartbeats()).isEmpty();
            assertThat(node.registrations()).hasSize(1);
        }
        resources.awaitAllReleased();
    }

    /** Runs the gateway in a separate process, so that the leak check counts only the client's objects. */
    @Test
    @Tag("long")
    @Tag("alone")
    void reconnectingForAMinute_losesNoHeartbeat_andLeaksNothing() throws Exception {
        ClientResources resources = new ClientResources();
        try (GatewayProcess gateway = gatewayWithConnectionAge("2s", "5s").startProcess();
                GatewayClient observer = newObserver(gateway);
                MemberNode node = new MemberNode(List.of(gateway.target()), credentials(gateway, 1))) {
            node.awaitHeartbeat(observer);
            long initialObjects = ClientResources.liveObjects();
            long startNanos = System.nanoTime();
            while (System.nanoTime() - startNanos < Duration.ofMinutes(1).toNanos()) {
                node.awaitHeartbeat(observer);
            }
            assertThat(ClientResources.liveObjects())
                    .as("live objects of clients")
                    .isLessThan(initialObjects * 3 / 2);
            assertThat(node.lostHeartbeats()).isEmpty();
            assertThat(node.registrations()).hasSize(1);
        }
        resources.awaitAllReleased();
    }
}
