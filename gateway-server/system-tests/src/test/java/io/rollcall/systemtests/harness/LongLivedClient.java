package io.rollcall.systemtests.harness;

import com.google.rpc.ErrorInfo;
import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A registered node with two long-lived connections. One connection carries three streams: a {@code WatchNodes} stream,
 * a heartbeat stream and a gRPC health watch. The other connection is idle. The client records when and why each stream
 * and the idle connection close.
 */
public final class LongLivedClient implements AutoCloseable {
    /** The time at which a stream or connection closed, and the reason. */
    public record Closure(long atNanos, String reason) {}

    private final int node;
    private final MemberChannel channel;
    private final MemberChannel idle;
    private final Stream<WatchNodesResponse> watch = new Stream<>();
    private final Stream<HeartbeatResponse> keepAlive = new Stream<>();
    private final Stream<HealthCheckResponse> health = new Stream<>();
    private final CompletableFuture<Closure> idleClosed = new CompletableFuture<>();
    private final StreamObserver<HeartbeatRequest> heartbeats;

    public LongLivedClient(RunningGateway gateway, DevCredentials member, int node) throws Exception {
        this.node = node;
        channel = new MemberChannel(gateway, member.credential(), member.token());
        idle = new MemberChannel(gateway, member.credential(), member.token());
        GatewayServiceGrpc.newBlockingStub(channel.channel())
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setIpAddress("10.0.0.1")
                        .setPort(5000)
                        .build());
        GatewayServiceGrpc.newStub(channel.channel()).watchNodes(WatchNodesRequest.getDefaultInstance(), watch);
        HealthGrpc.newStub(channel.channel()).watch(HealthCheckRequest.getDefaultInstance(), health);
        heartbeats = GatewayServiceGrpc.newStub(channel.channel()).keepAlive(keepAlive);
        watch.awaitMessage();
        health.awaitMessage();
        sendHeartbeat();
        getStats(idle);
        idle.channel()
                .notifyWhenStateChanged(
                        ConnectivityState.READY, () -> idleClosed.complete(new Closure(System.nanoTime(), "closed")));
    }

    private void sendHeartbeat() throws InterruptedException {
        heartbeats.onNext(HeartbeatRequest.newBuilder().setNodeId(node).build());
        keepAlive.awaitMessage();
    }

    private static void getStats(MemberChannel member) {
        GatewayServiceGrpc.newBlockingStub(member.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .getStats(GetStatsRequest.getDefaultInstance());
    }

    /**
     * Calls {@code GetStats} on the connection that this client uses for its streams. Returns an empty string if the
     * call succeeds, or the status code and error reason if the gateway refuses the call.
     */
    public String callRefusal() {
        try {
            getStats(channel);
            return "";
        } catch (StatusRuntimeException e) {
            return reason(e);
        }
    }

    /**
     * Returns four futures: one for each of the three streams, and one for the idle connection. Each future completes
     * when its stream or connection closes. Revoking the node's certificate must close all four.
     */
    public List<CompletableFuture<Closure>> closures() {
        return List.of(watch.closure, keepAlive.closure, health.closure, idleClosed);
    }

    public List<CompletableFuture<Closure>> streamClosures() {
        return List.of(watch.closure, keepAlive.closure, health.closure);
    }

    /**
     * Returns futures that complete when the {@code WatchNodes} stream and the heartbeat stream close. Unlike the gRPC
     * health watch, these two streams require a token.
     */
    public List<CompletableFuture<Closure>> tokenStreamClosures() {
        return List.of(watch.closure, keepAlive.closure);
    }

    /** Asserts that no stream or connection has closed, and that heartbeats and calls still succeed. */
    public void assertStillConnected() throws InterruptedException {
        for (CompletableFuture<Closure> closure : closures()) {
            if (closure.isDone()) {
                throw new AssertionError("a stream or connection of node " + node + " closed: " + closure.join());
            }
        }
        sendHeartbeat();
        getStats(channel);
    }

    /** Returns the status code, followed by the {@code ErrorInfo} reason if there is one. */
    public static String reason(Throwable refused) {
        com.google.rpc.Status status = StatusProto.fromThrowable(refused);
        String reason = Status.fromThrowable(refused).getCode().toString();
        if (status == null || status.getDetailsCount() == 0) {
            return reason;
        }
        try {
            return reason + " " + status.getDetails(0).unpack(ErrorInfo.class).getReason();
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws InterruptedException {
        channel.close();
        idle.close();
    }

    private static final class Stream<M> implements StreamObserver<M> {
        private final Semaphore messages = new Semaphore(0);
        private final CompletableFuture<Closure> closure = new CompletableFuture<>();

        void awaitMessage() throws InterruptedException {
            if (!messages.tryAcquire(30, TimeUnit.SECONDS)) {
                throw new AssertionError("no message arrived within 30 s; stream closure: " + closure);
            }
        }

        @Override
        public void onNext(M message) {
            messages.release();
        }

        @Override
        public void onError(Throwable error) {
            closure.complete(new Closure(System.nanoTime(), reason(error)));
        }

        @Override
        public void onCompleted() {
            onError(Status.OK.asRuntimeException(new Metadata()));
        }
    }
}
