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
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.connection.TargetOrder;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.net.HostPort;
import io.rollcall.testing.TestPorts;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests deadlines, threading, argument validation, and failover between addresses. Uses the system clock. */
class GatewayClientTest {

    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);

    private static GatewayClient clientOf(Duration deadline, String... targets) {
        return GatewayClient.builder()
                .targets(List.of(targets))
                .plaintextForTests(7)
                .deadline(deadline)
                .build();
    }

    /**
     * Returns the gateway that is node 7's second choice. Each node derives its order of preference from its identity.
     */
    private static FakeGateway secondOf(FakeGateway gatewayA, FakeGateway gatewayB) {
        List<Target> targets = List.of(Target.parse(gatewayA.target()), Target.parse(gatewayB.target()));
        return TargetOrder.order(targets, "spiffe://test/ns/test/node/7").get(1).equals(targets.getFirst())
                ? gatewayA
                : gatewayB;
    }

    @Test
    void client_whoseFirstAddressIsDown_usesTheNext() {
        String down = "localhost:" + TestPorts.reserve();
        try (FakeGateway up = FakeGateway.start();
                GatewayClient client = clientOf(Eventually.TIMEOUT, down, up.target())) {
            assertThat(client.health().status()).isEqualTo("healthy");
            assertThat(client.stats().totalNodes()).isZero();
        }
    }

    /**
     * Verifies that the client fails over if gRPC reports a broken connection as UNKNOWN instead of UNAVAILABLE. This
     * was observed when a gateway with 700 connections was killed.
     */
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
            assertThat(client.stats().totalNodes()).isZero();
        }
    }

    @Test
    void client_failsOverToTheNextAddress_andReturnsWhenThatAddressFails() {
        try (FakeGateway one = FakeGateway.start();
                FakeGateway other = FakeGateway.start();
                GatewayClient client = clientOf(Eventually.TIMEOUT, one.target(), other.target());
                GatewayClient observerClient = secondOf(one, other).client(8)) {
            FakeGateway second = secondOf(one, other);
            FakeGateway first = second == one ? other : one;
            observerClient.register(NODE);
            first.fail();
            assertThat(client.nodes().nodes()).hasSize(1);
            first.recover();
            assertThat(client.nodes().nodes())
                    .as("the client stays on the address that responded")
                    .hasSize(1);
            second.fail();
            assertThat(client.nodes().nodes()).isEmpty();
            second.recover();
        }
    }

    /**
     * Verifies that a failed call on {@code client.channel()} is not retried, but that the next call goes to the next
     * address.
     */
    @Test
    void channel_namesTheUnavailableAddress_andFailsOverForTheNextCall() {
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

    /**
     * Verifies that {@code remove} sends the node's current incarnation (session id). Without the incarnation, the
     * gateway would not find the session to remove.
     */
    @Test
    void node_removesItself_usingItsCurrentIncarnation() {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = gateway.client(7)) {
            client.register(NODE);
            assertThat(client.evict(7)).isTrue();
            assertThat(client.evict(7)).isFalse();
        }
    }

    @Test
    void call_withoutAResponse_failsAtTheDeadline() {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = clientOf(Duration.ofMillis(200), gateway.target())) {
            gateway.stall();

            // Retry until the call fails with DEADLINE_EXCEEDED. On a busy machine, the connection attempt may time out
            // first, which causes a different error.
            await().untilAsserted(() -> assertThatThrownBy(client::stats)
                    .isInstanceOfSatisfying(
                            GatewayException.class,
                            timeout -> assertThat(timeout.code()).isEqualTo("DEADLINE_EXCEEDED")));
        }
    }

    /**
     * Verifies that a streamed heartbeat times out after the client's call deadline, which is shorter than the
     * heartbeat interval. If the client waited for the whole interval, one unanswered heartbeat would make the node
     * miss the next heartbeat too.
     */
    @Test
    void streamedHeartbeat_withoutAResponse_failsAtTheDeadline() {
        List<GatewayException> lost = new CopyOnWriteArrayList<>();
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = clientOf(Duration.ofMillis(900), gateway.target())) {
            gateway.heartbeatInterval(Duration.ofSeconds(1));
            client.register(NODE, new SessionListener() {
                @Override
                public void outage(GatewayException cause) {
                    lost.add(cause);
                }
            });
            gateway.stall();

            await().until(() -> !lost.isEmpty());
            gateway.recover();
            assertThat(lost.getFirst()).hasMessageContaining("no response to a heartbeat within 900 ms");
        }
    }

    @Test
    void call_toASlowGateway_succeedsWithinTheDeadline() {
        try (FakeGateway gateway = FakeGateway.start();
                GatewayClient client = clientOf(Eventually.TIMEOUT, gateway.target());
                GatewayClient shortDeadlineClient = clientOf(Duration.ofMillis(100), gateway.target())) {
            gateway.delay(Duration.ofMillis(300));
            assertThat(client.stats().totalNodes()).isZero();
            gateway.delay(Duration.ofHours(1));
            assertThatThrownBy(shortDeadlineClient::stats).isInstanceOf(GatewayException.class);
            gateway.recover();
            await().ignoreException(GatewayException.class)
                    .until(() -> shortDeadlineClient.stats().totalNodes() == 0);
        }
    }

    @Test
    void session_whoseGatewayRestarts_registersAgainAutomatically() {
        FakeGateway gateway = FakeGateway.startAt(TestPorts.reserve());
        gateway.heartbeatInterval(Duration.ofMillis(50));
        try (GatewayClient client = gateway.client(7)) {
            RecordingSessionListener listener = new RecordingSessionListener();
            NodeSession session = client.register(NODE, listener);
            await().until(() -> gateway.heartbeatCount(7) > 2);

            gateway.close();
            // Accept either status. Closing the gateway causes UNAVAILABLE, but on a busy machine a heartbeat may
            // already have failed with DEADLINE_EXCEEDED.
            String outage = await().until(() -> listener.callbacks.getLast(), last -> last.startsWith("outage"));
            assertThat(outage).isIn("outage UNAVAILABLE", "outage DEADLINE_EXCEEDED");

            // Netty releases the port shortly after the server has closed.
            try (FakeGateway successor = await().pollDelay(Duration.ZERO)
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> FakeGateway.startAt(gateway.port()), _ -> true)) {
                await().until(() -> successor.isRegistered(7));
                // Poll, because the gateway records the registration slightly before the node's listener is notified.
                await().untilAsserted(() ->
                        assertThat(listener.callbacks).containsSubsequence(outage, "recovered", "registered"));
                session.close();
                assertThat(successor.isRegistered(7)).isFalse();
            }
        }
    }

    /**
     * Verifies that each call during an outage triggers a new connection attempt. If gRPC's reconnect backoff applied,
     * the 30 attempts would take about half an hour and the test would time out.
     */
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
        } catch (IOException _) {
            // The test has closed the server socket.
        }
    }

    /** If gRPC's reconnect backoff applied, every call would fail for at least a second after the gateway returns. */
    @Tag("long")
    @RepeatedTest(20)
    void call_afterALongOutage_connectsImmediately() throws Exception {
        FakeGateway gateway = FakeGateway.startAt(TestPorts.reserve());
        try (GatewayClient client = gateway.client(7)) {
            gateway.close();
            for (int call = 0; call < 6; call++) {
                assertThatThrownBy(client::stats).isInstanceOf(GatewayException.class);
            }
            try (FakeGateway successor = FakeGateway.startAt(gateway.port())) {
                assertThat(client.stats().totalNodes()).isZero();
                assertThat(successor.isRegistered(7)).isFalse();
            }
        }
    }

    @Test
    void aClosedClient_refusesEveryCall_atOnce() {
        try (FakeGateway gateway = FakeGateway.start()) {
            GatewayClient closed = gateway.client(7);
            closed.close();

            List<Runnable> calls =
                    List.of(closed::nodes, closed::watch, () -> closed.join(NODE), () -> closed.register(NODE));
            assertThat(calls)
                    .allSatisfy(call -> assertThatThrownBy(call::run)
                            .isInstanceOf(IllegalStateException.class)
                            .hasMessage("the client is closed"));
        }
    }

    @Test
    @Tag("long")
    void sessionThreads_areSharedDaemons_andTerminateAfterTheLastSession() {
        try (FakeGateway gateway = FakeGateway.start()) {
            gateway.heartbeatInterval(Duration.ofMillis(500));
            List<GatewayClient> clients =
                    IntStream.rangeClosed(1, 50).mapToObj(gateway::client).toList();
            try {
                clients.forEach(client -> client.register(NODE));
                await().until(() -> IntStream.rangeClosed(1, 50).allMatch(node -> gateway.heartbeatCount(node) > 2));
                assertThat(clientThreads()).isNotEmpty().allMatch(Thread::isDaemon);
                // Poll until there are fewer threads than sessions. If the machine pauses, all 50 sessions may briefly
                // have a call in progress, each on its own thread.
                await().until(() -> clientThreads().size() < 50);
            } finally {
                clients.forEach(GatewayClient::close);
            }

            await().until(() -> clientThreads().isEmpty());
        }
    }

    private static List<Thread> clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("rollcall-"))
                .toList();
    }

    /** Verifies that Micrometer's standard gRPC interceptor can collect metrics for the client's calls. */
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
            CompletableFuture<NodeSession> sessionFuture = new CompletableFuture<>();
            AtomicBoolean interrupted = new AtomicBoolean();
            CountDownLatch closed = new CountDownLatch(1);
            NodeSession session = client.register(NODE, new SessionListener() {
                @Override
                public void outage(GatewayException cause) {
                    NodeSession registered = sessionFuture.join();
                    gateway.recover();
                    registered.close();
                    interrupted.set(Thread.currentThread().isInterrupted());
                    closed.countDown();
                }
            });
            gateway.fail();
            sessionFuture.complete(session);

            assertThat(closed.await(Eventually.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(gateway.isRegistered(7)).isFalse();
            assertThat(interrupted)
                    .as("the listener's thread is not interrupted")
                    .isFalse();
            assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        }
    }

    @Test
    void builder_reportsMissingAndInvalidSettings() {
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
                .hasMessage("cannot connect to 192.0.2.1:8090 without TLS: only loopback addresses are allowed");
        assertThatThrownBy(() -> GatewayClient.builder().deadline(Duration.ZERO))
                .hasMessage("deadline: PT0S (expected: 100 ms to 5 min)");
    }

    @Test
    void target_isParsedInAllSupportedForms() {
        assertThat(Target.parse("[::1]:9000"))
                .isEqualTo(new Target(new HostPort("::1", 9000)))
                .hasToString("[::1]:9000");
        assertThat(Target.parse("gateway.example")).isEqualTo(new Target(new HostPort("gateway.example", 8090)));
        assertThat(Target.parse("10.0.0.1:1")).isEqualTo(new Target(new HostPort("10.0.0.1", 1)));
    }

    @Test
    void nodeHost_isStoredWithoutBrackets_andRejectedIfInvalid() {
        assertThat(NodeDescription.of("[FD00:0::7]", 5000).host()).isEqualTo("fd00::7");
        assertThat(NodeDescription.of("node-7.example", 5000).host()).isEqualTo("node-7.example");
        assertThatThrownBy(() -> NodeDescription.of("", 5000))
                .hasMessage("host: '' (expected: an IP address or a host name)");
        assertThatThrownBy(() -> NodeDescription.of("10.0.0.7:5000", 5000))
                .hasMessage("host: '10.0.0.7:5000' (expected: an IP address or a host name)");
    }

    @Test
    void aClient_installsNoFilterOnTheApplicationsGrpcLogger() {
        Logger channels = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");
        try (FakeGateway fake = FakeGateway.start();
                GatewayClient used = fake.client(1)) {
            used.stats();
            assertThat(channels.getFilter()).isNull();
        }
    }
}
