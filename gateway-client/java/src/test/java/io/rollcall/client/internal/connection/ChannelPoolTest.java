package io.rollcall.client.internal.connection;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the pool replaces a connection: after a renewal, and to return to the primary address. */
class ChannelPoolTest {
    private static final Duration MAX_FAILBACK_DELAY = Duration.ofMinutes(6);

    private final FakeGateway primary = FakeGateway.start();
    private final FakeGateway secondary = FakeGateway.start();
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> checkedAuthorities = new CopyOnWriteArrayList<>();
    private final Dialer dialer = new PlaintextDialer(CallLimits.DEFAULT, List.of(new WithoutDeadline()));
    private final ChannelPool pool = new ChannelPool(
            List.of(Target.parse(primary.target()), Target.parse(secondary.target())),
            () -> dialer,
            List::of,
            new Random(1),
            nanos::get,
            _ -> List.of(),
            Runnable::run);
    private final RetryingCalls calls = new RetryingCalls(pool, CallLimits.DEFAULT);

    /**
     * Removes the deadline from every call. The pool probes the primary address with a two-second deadline, which could
     * expire on a busy test machine.
     */
    private final class WithoutDeadline implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            checkedAuthorities.add(next.authority());
            return next.newCall(method, options.withDeadline(null));
        }
    }

    @AfterEach
    void close() {
        pool.close();
        primary.close();
        secondary.close();
    }

    private void call() {
        calls.call(GatewayServiceGrpc.getHealthCheckMethod(), HealthCheckRequest.getDefaultInstance());
    }

    @Test
    void newCredentials_closeTheOldStreams_onlyWhenTheNewConnectionAttemptHasEnded() throws IOException {
        AtomicReference<Dialer> dialers = new AtomicReference<>(dialer);
        try (ServerSocket slowGateway = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ChannelPool renewing = new ChannelPool(
                        List.of(Target.parse("127.0.0.1:" + slowGateway.getLocalPort())),
                        dialers::get,
                        List::of,
                        new Random(1))) {
            ServerChannel old = renewing.preferred();
            dialers.set(new PlaintextDialer(CallLimits.DEFAULT, List.of()));

            assertThat(renewing.preferred()).isNotSameAs(old);
            assertThat(old.isRetired()).isFalse();

            slowGateway.accept().close();
            await().until(old::isRetired);
        }
    }

    private ChannelPool poolOf(ServerSocket silent) {
        return new ChannelPool(
                List.of(Target.parse(primary.target()), Target.parse("127.0.0.1:" + silent.getLocalPort())),
                () -> dialer,
                List::of,
                new Random(1));
    }

    /** Starts to connect, and completes when the connection is ready or closed. */
    private static CompletableFuture<Boolean> connect(ServerChannel server) {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        server.afterConnecting(() -> closed.complete(true));
        return closed;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitingConnection_isClosed_whenThePreferredGatewayResponds(boolean isRefusal) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ChannelPool two = poolOf(silent)) {
            RetryingCalls recorded = new RetryingCalls(two, CallLimits.DEFAULT);
            ServerChannel slow = two.preferred();
            recorded.recordFailure(slow, Status.Code.DEADLINE_EXCEEDED, false);
            CompletableFuture<Boolean> closed = connect(two.preferred());
            try (Socket _ = silent.accept()) {
                recorded.recordSuccess(slow); // This late response must not close the preferred connection.
                recorded.recordFailure(two.preferred(), Status.Code.DEADLINE_EXCEEDED, false);
                assertThat(closed).isNotDone();

                if (isRefusal) {
                    recorded.recordFailure(slow, Status.Code.RESOURCE_EXHAUSTED, false);
                } else {
                    recorded.recordSuccess(slow);
                }
                await().until(closed::isDone);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false, true", "false, false, false", "true, true, false"})
    void nextHandshake_getsTheLongWait_onlyAfterAWorkingGatewayIsLost(
            boolean hadResponded, boolean isBehind, boolean isLong) {
        ServerChannel first = pool.preferred();
        connect(first).join();
        if (hadResponded) {
            calls.recordSuccess(first);
        }
        calls.recordFailure(first, Status.Code.UNAVAILABLE, isBehind);
        connect(pool.preferred()).join();

        assertThat(pool.preferred().handshakeTimeout().compareTo(HandshakeTimeout.MIN) > 0)
                .isEqualTo(isLong);
    }

    @Test
    void pool_afterFiveMinutes_failsBackToARecoveredPrimary() {
        ServerChannel first = pool.preferred();
        primary.fail();
        call();
        ServerChannel second = pool.preferred();
        assertThat(second).isNotSameAs(first);

        primary.recover();
        nanos.addAndGet(Duration.ofMinutes(3).toNanos());
        call();
        assertThat(pool.preferred())
                .as("the address before the failback delay has elapsed")
                .isSameAs(second);

        nanos.addAndGet(MAX_FAILBACK_DELAY.toNanos());
        call();
        await().alias("the second channel is retired, so that its streams reopen on the primary")
                .until(second::isRetired);
        assertThat(pool.preferred()).isSameAs(first);
    }

    @Test
    void r2_primary_thatIsStale_isNotUsedAgain() {
        pool.preferred();
        primary.fail();
        call();
        ServerChannel second = pool.preferred();
        primary.recover();
        primary.stateAge(Duration.ofMinutes(1));
        checkedAuthorities.clear();

        // A second probe starts only after the result of the first one has been handled.
        await().until(() -> {
            nanos.addAndGet(MAX_FAILBACK_DELAY.toNanos());
            call();
            return Collections.frequency(checkedAuthorities, primary.target()) >= 2;
        });

        assertThat(pool.preferred()).isSameAs(second);
    }

    @Test
    void primary_thatIsStillDown_isProbedAgainAfterAnotherFiveMinutes() {
        pool.preferred();
        primary.fail();
        call();
        ServerChannel second = pool.preferred();
        nanos.addAndGet(MAX_FAILBACK_DELAY.toNanos());
        int refused = primary.refusalCount();
        call();
        await().until(() -> primary.refusalCount() > refused);
        call();
        assertThat(pool.preferred()).isSameAs(second);

        primary.recover();
        await().until(() -> {
            nanos.addAndGet(MAX_FAILBACK_DELAY.toNanos());
            call();
            return pool.preferred() != second;
        });
    }
}
