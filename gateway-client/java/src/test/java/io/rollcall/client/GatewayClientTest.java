package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.binder.grpc.MetricCollectingClientInterceptor;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.net.HostPort;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Addresses, deadlines and real time. */
class GatewayClientTest {

    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);

    private static GatewayClient clientOf(Duration deadline, String... targets) {
        return GatewayClient.builder()
                .targets(List.of(targets))
                .plaintextForTests(7)
                .deadline(deadline)
                .build();
    }

    /** Returns the one that node 7 prefers less. */
    private static FakeGateway secondOf(FakeGateway one, FakeGateway other) {
        List<Target> targets = List.of(Target.parse(one.target()), Target.parse(other.target()));
        return TargetOrder.order(targets, "spiffe://test/ns/test/node/7").get(1).equals(targets.get(0)) ? one : other;
    }

    @Test
    void client_whoseFirstAddressIsDown_usesTheNext() {
        String down;
        try (FakeGateway gone = FakeGateway.start()) {
            down = gone.target();
        }
        try (FakeGateway up = FakeGateway.start();
                GatewayClient client = clientOf(Eventually.TIMEOUT, down, up.target())) {
            assertThat(client.health().isHealthy()).isTrue();
            assertThat(client.stats().total()).isZero();
        }
    }

    /** As seen when a gateway with 700 connections was killed. */
    @Test
    void client_whoseConnectionBreaksWhileACallIsWritten_usesTheNextAddress() {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        ClientInterceptor breaksOnce = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new ClientInterceptors.CheckedForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    protected void checkedStart(ClientCall.Listener<R> listener, Metadata headers) throws Exception {
                        if (isBroken.getAndSet(false)) {
                            throw Status.UNKNOWN
                                    .withDescription("channel closed")
                                    .withCause(new ClosedChannelException())
                                    .asException();
                        }
                        delegate().start(listener, headers);
                    }
                };
            }
        };
        try (FakeGateway one = FakeGateway.start();
                FakeGateway other = FakeGateway.start();
                GatewayClient client = GatewayClient.builder()
                        .targets(List.of(one.target(), other.target()))
                        .plaintextForTests(7)
                        .intercept(breaksOnce)
                        .build()) {
            assertThat(client.stats().total()).isZero();
        }
    }

    @Test
    void client_whoseAddressCannotServe_usesTheNext_andComesBackWhenThatOneFails() {
        try (FakeGateway one = FakeGateway.start();
                FakeGateway other = FakeGateway.start();
                GatewayClient client = clientOf(Eventually.TIMEOUT, one.target(), other.target());
                GatewayClient witness = secondOf(one, other).client(8)) {
            FakeGateway second = secondOf(one, other);
            FakeGateway first = second == one ? other : one;
            witness.register(NODE);
            first.fail();
            assertThat(client.nodes().nodes()).hasSize(1);
            first.recover();
            assertThat(client.nodes().nodes())
                    .as("it stays where it was answered")
                    .hasSize(1);
            second.fail();
            assertThat(client.nodes().nodes()).isEmpty();
            second.recover();
        }
    }

    /** For stubs of services that the client does not know. */
    @Test
    void channel_whoseAddressCannotServe_saysWhich_andUsesTheNext() {
        try (FakeGateway one = FakeGateway.start();
                FakeGateway other = FakeGateway.start();
                GatewayClient client = clientOf(Eventually.TIMEOUT, one.target(), other.target())) {
            FakeGateway first = secondOf(one, other) == one ? other : one;
            var stub = GatewayServiceGrpc.newBlockingStub(client.channel());
            first.fail();
            assertThatThrownBy(() -> stub.healthCheck(HealthCheckRequest.getDefaultInstance()))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageStartingWith("UNAVAILABLE: gateway " + first.target())
                    .hasMessageContaining("STORE_UNAVAILABLE");
            assertThat(stub.healthCheck(HealthCheckRequest.getDefaultInstance()).getStatus())
                    .isEqualTo("healthy");
        }
    }

    /** Planted bug: the request names no session, and so none that the node has. */
    @Test
    void node_removesItself_withTheSessionThatItHas() {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = gateway.client(7)) {
            client.register(NODE);
            assertThat(client.remove(7)).isTrue();
            assertThat(client.remove(7)).isFalse();
        }
    }

    @Test
    void call_withoutAnAnswer_endsAtTheDeadline() {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = clientOf(Duration.ofMillis(200), gateway.target())) {
            gateway.stall();

            // On a busy machine, an attempt can fail with the even shorter connect timeout.
            await().untilAsserted(() -> assertThatThrownBy(client::stats)
                    .isInstanceOfSatisfying(GatewayException.class, late -> assertThat(late.code())
                            .isEqualTo("DEADLINE_EXCEEDED")));
        }
    }

    /** It waited for a whole interval, so a gateway that stood still cost the node two heartbeats. */
    @Test
    void heartbeat_onAStreamWithoutAnAnswer_endsAtTheDeadline() {
        List<GatewayException> lost = new CopyOnWriteArrayList<>();
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = clientOf(Duration.ofMillis(900), gateway.target())) {
            gateway.heartbeatInterval(Duration.ofSeconds(1));
            client.register(NODE, new SessionListener() {
                @Override
                public void heartbeatLost(GatewayException why) {
                    lost.add(why);
                }
            });
            gateway.stall();

            await().until(() -> !lost.isEmpty());
            gateway.recover();
            assertThat(lost.get(0)).hasMessageContaining("no answer to a heartbeat within 900 ms");
        }
    }

    @Test
    void call_toASlowGateway_isAnswered_ifTheDeadlineIsLater() {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = clientOf(Eventually.TIMEOUT, gateway.target());
                GatewayClient hasty = clientOf(Duration.ofMillis(100), gateway.target())) {
            gateway.delay(Duration.ofMillis(300));
            assertThat(client.stats().total()).isZero();
            gateway.delay(Duration.ofHours(1));
            assertThatThrownBy(hasty::stats).isInstanceOf(GatewayException.class);
            gateway.recover();
            await().ignoreException(GatewayException.class)
                    .until(() -> hasty.stats().total() == 0);
        }
    }

    @Test
    void session_whoseGatewayRestarts_isRegisteredWithItByItself() {
        FakeGateway gateway = FakeGateway.start();
        gateway.heartbeatInterval(Duration.ofMillis(50));
        try (GatewayClient client = gateway.client(7)) {
            HeardEvents heard = new HeardEvents();
            NodeSession session = client.register(NODE, heard);
            await().until(() -> gateway.beats(7) > 2);

            gateway.close();
            // On a busy machine, a heartbeat that missed its deadline may have started the outage.
            await().until(() -> heard.words.get(heard.words.size() - 1).startsWith("outage"));
            String outage = heard.words.get(heard.words.size() - 1);
            assertThat(outage).isIn("outage UNAVAILABLE", "outage DEADLINE_EXCEEDED");

            try (FakeGateway successor = FakeGateway.startAt(gateway.port())) {
                await().until(() -> successor.holds(7));
                // The gateway holds the node a moment before the node hears of it.
                await().untilAsserted(
                                () -> assertThat(heard.words).containsSubsequence(outage, "recovered", "registered"));
                session.close();
                assertThat(successor.holds(7)).isFalse();
            }
        }
    }

    /** With gRPC's own backoff, which grows to two minutes, these connection attempts would take half an hour. */
    @Test
    void calls_duringAnOutage_connectWithoutBackoff() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        try (ServerSocket broken = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                GatewayClient client = clientOf(Eventually.TIMEOUT, "localhost:" + broken.getLocalPort())) {
            new Thread(() -> closeConnections(broken, attempts)).start();
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                assertThatThrownBy(client::stats).isInstanceOf(GatewayException.class);
                return attempts.get() >= 30;
            });
        }
    }

    private static void closeConnections(ServerSocket server, AtomicInteger count) {
        try {
            while (true) {
                server.accept().close();
                count.incrementAndGet();
            }
        } catch (IOException expected) {
            // The test has closed the server socket.
        }
    }

    /**
     * gRPC's own pause between attempts, a second and growing, must not add to the caller's. An attempt that was under
     * way when the gateway came back may still be refused; without the pause lifted, all calls of a second would be.
     */
    @Tag("long")
    @RepeatedTest(20)
    void call_afterALongOutage_connectsAtOnce() throws Exception {
        FakeGateway gateway = FakeGateway.start();
        try (GatewayClient client = gateway.client(7)) {
            gateway.close();
            for (int call = 0; call < 6; call++) {
                assertThatThrownBy(client::stats).isInstanceOf(GatewayException.class);
            }
            try (FakeGateway successor = FakeGateway.startAt(gateway.port())) {
                int refused = 0;
                while (!isAnswered(client)) {
                    refused++;
                    assertThat(refused).isLessThan(10);
                    // The thread that ends that attempt needs a core, too; ten of these are much less than the pause.
                    Thread.sleep(20);
                }
                assertThat(successor.holds(7)).isFalse();
            }
        }
    }

    private static boolean isAnswered(GatewayClient client) {
        try {
            return client.stats().total() == 0;
        } catch (GatewayException e) {
            assertThat(e.code()).isEqualTo("UNAVAILABLE");
            return false;
        }
    }

    @Test
    void threadsOfAllSessions_areSharedDaemons_andEndWithTheLast() {
        try (FakeGateway gateway = FakeGateway.start()) {
            gateway.heartbeatInterval(Duration.ofMillis(500));
            List<GatewayClient> clients =
                    IntStream.rangeClosed(1, 50).mapToObj(gateway::client).toList();
            try {
                clients.forEach(client -> client.register(NODE));
                await().until(() -> IntStream.rangeClosed(1, 50).allMatch(node -> gateway.beats(node) > 2));
                assertThat(ownThreads()).isNotEmpty().allMatch(Thread::isDaemon);
                // After a stall, all sessions may have a call open at the same time, each on its own thread.
                await().until(() -> ownThreads().size() < 50);
            } finally {
                clients.forEach(GatewayClient::close);
            }

            await().until(() -> ownThreads().isEmpty());
        }
    }

    private static List<Thread> ownThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("rollcall-"))
                .toList();
    }

    /** Micrometer's own interceptor is all it takes. */
    @Test
    void calls_areCounted_byAnInterceptor() {
        SimpleMeterRegistry metrics = new SimpleMeterRegistry();
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = GatewayClient.builder()
                        .target(gateway.target())
                        .plaintextForTests(7)
                        .intercept(new MetricCollectingClientInterceptor(metrics))
                        .build()) {
            client.stats();
            gateway.fail();
            assertThatThrownBy(client::stats).isInstanceOf(GatewayException.class);
        }
        assertThat(metrics.get("grpc.client.processing.duration")
                        .tags("method", "GetStats", "statusCode", "UNAVAILABLE")
                        .timer()
                        .count())
                .isEqualTo(1);
    }

    @Test
    void listener_thatClosesItsSession_isNeitherInterruptedNorWaitedFor() throws Exception {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = gateway.client(7)) {
            gateway.heartbeatInterval(Duration.ofMillis(20));
            CompletableFuture<NodeSession> own = new CompletableFuture<>();
            AtomicBoolean interrupted = new AtomicBoolean();
            CountDownLatch closed = new CountDownLatch(1);
            NodeSession session = client.register(NODE, new SessionListener() {
                @Override
                public void outage(GatewayException why) {
                    NodeSession registered = own.join();
                    gateway.recover();
                    registered.close();
                    interrupted.set(Thread.currentThread().isInterrupted());
                    closed.countDown();
                }
            });
            gateway.fail();
            own.complete(session);

            assertThat(closed.await(Eventually.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(gateway.holds(7)).isFalse();
            assertThat(interrupted).as("its thread goes on undisturbed").isFalse();
            assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        }
    }

    @Test
    void builder_saysWhatIsMissingOrWrong() {
        assertThatThrownBy(() -> GatewayClient.builder().build()).hasMessageContaining("no target");
        assertThatThrownBy(
                        () -> GatewayClient.builder().target("localhost:8090").build())
                .hasMessageContaining("no credentials");
        assertThatThrownBy(() -> GatewayClient.builder().target("localhost:port"))
                .hasMessage("target: 'localhost:port' (expected: host:port)");
        assertThatThrownBy(() -> GatewayClient.builder().target("::1")).hasMessageContaining("in brackets");
        assertThatThrownBy(() -> GatewayClient.builder()
                        .target("192.0.2.1:8090")
                        .plaintextForTests(1)
                        .build())
                .hasMessage("plaintext target: 192.0.2.1:8090 (expected: a loopback address)");
        assertThatThrownBy(() -> GatewayClient.builder().deadline(Duration.ZERO))
                .hasMessage("deadline: PT0S (expected: 100 ms..5 min)");
    }

    @Test
    void target_isReadInAllItsForms() {
        assertThat(Target.parse("[::1]:9000"))
                .isEqualTo(new Target(new HostPort("::1", 9000)))
                .hasToString("[::1]:9000");
        assertThat(Target.parse("gateway.example")).isEqualTo(new Target(new HostPort("gateway.example", 8090)));
        assertThat(Target.parse("10.0.0.1:1")).isEqualTo(new Target(new HostPort("10.0.0.1", 1)));
    }

    @Test
    void aNodesAddress_isKeptWithoutBrackets_andRefusedWhereItIsNone() {
        assertThat(NodeDescription.of("[FD00:0::7]", 5000).host()).isEqualTo("fd00::7");
        assertThat(NodeDescription.of("node-7.example", 5000).host()).isEqualTo("node-7.example");
        assertThatThrownBy(() -> NodeDescription.of("", 5000))
                .hasMessage("host: '' (expected: an IP address or a host name)");
        assertThatThrownBy(() -> NodeDescription.of("10.0.0.7:5000", 5000))
                .hasMessage("host: '10.0.0.7:5000' (expected: an IP address or a host name)");
    }
}
