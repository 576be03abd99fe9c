package io.rollcall.systemtests.cluster;

import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Simulates a node that runs a legacy client. Such a client connects to a single address, makes only unary calls, uses
 * the gRPC service name without a protobuf package, and sends no incarnation (session id).
 */
final class LegacyNode implements AutoCloseable {
    private static final Set<Status.Code> RETRYABLE_CODES =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.UNKNOWN);

    private final MemberChannel connection;
    private final ScheduledFuture<?> heartbeats;

    /**
     * Registers the node and then sends heartbeats at a fixed interval. The gateway's replies are recorded in
     * {@code replies}.
     */
    LegacyNode(
            MemberChannel connection,
            int id,
            ReplyRecorder replies,
            Duration interval,
            ScheduledExecutorService timer) {
        this.connection = connection;
        Channel channel = ClientInterceptors.intercept(connection.channel(), replies);
        RegisterNodeRequest request = RegisterNodeRequest.newBuilder()
                .setNodeId(id)
                .setIpAddress("10.0.0.1")
                .setPort(5000)
                .build();
        await("a registration")
                .atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(failure ->
                        RETRYABLE_CODES.contains(Status.fromThrowable(failure).getCode()))
                .until(() -> ClientCalls.blockingUnaryCall(
                                        channel,
                                        bare(GatewayServiceGrpc.getRegisterNodeMethod()),
                                        withDeadline(interval),
                                        request)
                                .getNodeId()
                        == id);
        heartbeats = timer.scheduleAtFixedRate(
                () -> ClientCalls.futureUnaryCall(
                        channel.newCall(bare(GatewayServiceGrpc.getHeartbeatMethod()), withDeadline(interval)),
                        HeartbeatRequest.newBuilder().setNodeId(id).build()),
                interval.toMillis(),
                interval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private static CallOptions withDeadline(Duration time) {
        return CallOptions.DEFAULT.withDeadlineAfter(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static <Q, R> MethodDescriptor<Q, R> bare(MethodDescriptor<Q, R> method) {
        return method.toBuilder()
                .setFullMethodName("GatewayService/" + method.getBareMethodName())
                .build();
    }

    @Override
    public void close() throws InterruptedException {
        heartbeats.cancel(false);
        connection.close();
    }
}
