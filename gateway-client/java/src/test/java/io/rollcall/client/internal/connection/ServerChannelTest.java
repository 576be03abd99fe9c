package io.rollcall.client.internal.connection;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.client.Eventually;
import io.rollcall.client.GatewayException;
import io.rollcall.client.internal.session.HeartbeatStream;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.testing.TestPorts;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the channel to one gateway address opens and closes connections. */
@SuppressWarnings("try") // The accepted sockets only have to stay open.
class ServerChannelTest {
    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger connections = new AtomicInteger();
    private final List<ManagedChannel> dialed = new CopyOnWriteArrayList<>();
    private FakeGateway gateway = startGateway(TestPorts.reserve());
    private final ServerChannel server = new ServerChannel(
            Target.parse("127.0.0.1:" + gateway.port()), new RecordingDialer(), new HandshakeTimeout(now::get));

    private final class RecordingDialer implements Dialer {
        @Override
        public ManagedChannel dial(Target target, Supplier<Duration> handshakeTimeout) {
            ManagedChannel channel = new PlaintextDialer(CallLimits.DEFAULT, List.of()).dial(target, handshakeTimeout);
            dialed.add(channel);
            return channel;
        }
    }

    private FakeGateway startGateway(int port) {
        return FakeGateway.startWith(NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        connections.incrementAndGet();
                        return attributes;
                    }
                }));
    }

    @AfterEach
    void close() {
        server.shutdownNow();
        gateway.close();
    }

    private void call() {
        try {
            GatewayServiceGrpc.newBlockingStub(server.channel()).healthCheck(HealthCheckRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            server.recordFailure(e.getStatus().getCode());
            throw e;
        }
    }

    private void missTwoDeadlines() {
        server.recordFailure(Status.Code.DEADLINE_EXCEEDED);
        server.recordFailure(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void gateway_thatReturnsAfterFailedCalls_receivesTheNextCallAndOnlyOneConnection() {
        gateway.close();
        for (int i = 0; i < 8; i++) {
            assertThatThrownBy(this::call).hasMessageStartingWith("UNAVAILABLE");
        }
        gateway = startGateway(gateway.port());

        call();
        // Start any connection attempt that gRPC has scheduled, instead of waiting for its backoff.
        dialed.forEach(ManagedChannel::resetConnectBackoff);
        call();

        assertThat(connections).hasValue(1);
        await().until(() -> dialed.stream().filter(c -> !c.isTerminated()).count() == 1);
    }

    @Test
    void refusal_onAWorkingConnection_keepsTheConnection() {
        gateway.fail();
        assertThatThrownBy(this::call).hasMessageStartingWith("UNAVAILABLE");
        gateway.recover();
        call();

        assertThat(connections).hasValue(1);
    }

    @Test
    void stream_onAReplacedConnection_staysOpenUntilTheClientCloses() {
        CompletableFuture<GatewayException> broken = new CompletableFuture<>();
        new HeartbeatStream(server, (_, cause) -> broken.complete(cause));
        await().until(() -> gateway.openStreamCount() == 1);

        server.recordResponse();
        missTwoDeadlines();
        call();
        assertThat(connections).hasValue(2);
        assertThat(broken).isNotDone();

        server.shutdownNow();
        assertThat(broken).succeedsWithin(Eventually.TIMEOUT);
    }

    @Test
    void watch_onAReplacedConnection_movesOnlyOnceTheNewOneIsReady() {
        AtomicInteger cancellations = new AtomicInteger();
        call();
        server.registerWatch(cancellations::incrementAndGet);
        server.moveWatchesTo(server);
        missTwoDeadlines();
        server.moveWatchesTo(server);
        assertThat(cancellations).hasValue(0);

        call();
        await().untilAsserted(() -> {
            server.moveWatchesTo(server);
            assertThat(cancellations).hasValue(1);
        });
        assertThat(connections).hasValue(2);
    }

    /** Replaces the gateway with a listener that never responds. */
    private ServerSocket listenSilently() {
        gateway.close();
        // Netty releases the port shortly after the server has closed.
        return await().pollDelay(Duration.ZERO)
                .ignoreException(BindException.class)
                .until(
                        () -> new ServerSocket(gateway.port(), 50, InetAddress.getLoopbackAddress()),
                        ServerSocket::isBound);
    }

    /** Until Netty has released the gateway's port, a connection would be accepted and reset instead of refused. */
    private void closePort() throws IOException {
        listenSilently().close();
    }

    @Test
    void newConnection_afterARefusal_survivesMissedDeadlines_untilTheHandshakeTimeout() throws IOException {
        closePort();
        assertThatThrownBy(this::call).hasMessageStartingWith("UNAVAILABLE");
        try (ServerSocket listener = listenSilently()) {
            new HeartbeatStream(server, (_, _) -> {});
            try (Socket _ = listener.accept()) {
                now.set(HandshakeTimeout.LOWEST_MAX.toNanos() - 1);
                missTwoDeadlines();
                assertThat(dialed).hasSize(2);

                assertThat(server.isAwaitingHandshake()).isTrue();
                now.addAndGet(HandshakeTimeout.LOWEST_MAX.toNanos());
                server.recordFailure(Status.Code.DEADLINE_EXCEEDED);
                assertThat(dialed).hasSize(3);
            }
        }
    }

    @Test
    @Tag("e2e")
    void silentGateway_isLeftAfterTwoMissedDeadlines_untilTheOutageGrowsLong() throws IOException {
        List<Integer> reconnects = new ArrayList<>();
        try (ServerSocket _ = listenSilently()) {
            for (int seconds = 5; seconds <= 110; seconds += 5) {
                server.afterConnecting(() -> {});
                await().until(() -> dialed.get(reconnects.size()).getState(false) == ConnectivityState.CONNECTING);
                now.set(Duration.ofSeconds(seconds).toNanos());
                server.recordFailure(Status.Code.DEADLINE_EXCEEDED);
                if (dialed.size() > reconnects.size() + 1) {
                    reconnects.add(seconds);
                }
            }
        }
        assertThat(reconnects).containsExactly(10, 20, 30, 45, 70, 105);
    }

    @Test
    void handshakeTimeout_replacesThatOfNetty() throws IOException {
        try (ServerSocket listener = listenSilently()) {
            var builder = NettyChannelBuilder.forAddress(listener.getLocalSocketAddress());
            ManagedChannel channel = NettyChannels.build(builder, () -> Duration.ofMillis(123));
            var stub = GatewayServiceGrpc.newBlockingStub(channel);

            assertThatThrownBy(() -> stub.healthCheck(HealthCheckRequest.getDefaultInstance()))
                    .hasRootCauseMessage("handshake timed out after 123ms");
            channel.shutdown();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, UNAVAILABLE", "5, UNAVAILABLE", "8, DEADLINE_EXCEEDED"})
    void newConnection_thatIsClosedAfterAWait_isATimeout(int seconds, String code) throws IOException {
        CompletableFuture<GatewayException> broken = new CompletableFuture<>();
        try (ServerSocket listener = listenSilently()) {
            new HeartbeatStream(server, (_, cause) -> broken.complete(cause));
            try (Socket _ = listener.accept()) {
                now.set(Duration.ofSeconds(seconds).toNanos());
            }
            assertThat(broken.join().code()).isEqualTo(code);
        }
    }

    @Test
    void closedPort_isNeverATimeout() throws IOException {
        closePort();
        var stub = GatewayServiceGrpc.newBlockingStub(server.channel());
        now.set(HandshakeTimeout.LOWEST_MAX.toNanos());

        assertThatThrownBy(() -> stub.healthCheck(HealthCheckRequest.getDefaultInstance()))
                .hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    void newConnection_thatFailsAfterItsCallsHaveLeft_isNotOpenedAgain() throws IOException {
        try (ServerSocket listener = listenSilently()) {
            server.afterConnecting(() -> {});
            try (Socket _ = listener.accept()) {
                server.recordFailure(Status.Code.DEADLINE_EXCEEDED);
            }
            await().until(() -> dialed.getFirst().isShutdown());
        }
    }

    @Test
    void channel_thatIsRetired_doesNotReconnect() {
        server.retire();
        missTwoDeadlines();

        assertThatThrownBy(this::call).hasMessageStartingWith("UNAVAILABLE");
        assertThat(server.isRetired()).isTrue();
    }
}
