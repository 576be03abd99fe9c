package io.rollcall.client.testing;

import io.grpc.BindableService;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fake gateway's gRPC service. Each call is delegated to the {@link FakeNamespace}, unless a test has injected a
 * fault. ResetBootstrap and RecoverCluster are not implemented.
 */
final class FakeService implements BindableService {
    private final FakeNamespace namespace;
    private final FaultInjection faults;
    private final List<FakeStream> streams = new CopyOnWriteArrayList<>();
    private volatile boolean servesStreams = true;

    FakeService(FakeNamespace namespace, FaultInjection faults) {
        this.namespace = namespace;
        this.faults = faults;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(GatewayServiceGrpc.SERVICE_NAME)
                .addMethod(GatewayServiceGrpc.getRegisterNodeMethod(), unary(namespace::register))
                .addMethod(GatewayServiceGrpc.getReportReadyMethod(), unary(namespace::reportReady))
                .addMethod(GatewayServiceGrpc.getRequestEpochMethod(), unary(namespace::requestEpoch))
                .addMethod(GatewayServiceGrpc.getHeartbeatMethod(), unary(namespace::heartbeat))
                .addMethod(GatewayServiceGrpc.getRemoveNodeMethod(), unary(namespace::remove))
                .addMethod(GatewayServiceGrpc.getUpdateLeaderMethod(), unary(namespace::updateLeader))
                .addMethod(GatewayServiceGrpc.getGetNodesMethod(), unary(namespace::nodes))
                .addMethod(GatewayServiceGrpc.getGetLeaderMethod(), unary(_ -> namespace.leader()))
                .addMethod(GatewayServiceGrpc.getGetStatsMethod(), unary(_ -> namespace.stats()))
                .addMethod(GatewayServiceGrpc.getHealthCheckMethod(), unary(_ -> namespace.health()))
                .addMethod(GatewayServiceGrpc.getKeepAliveMethod(), ServerCalls.asyncBidiStreamingCall(this::keepAlive))
                .addMethod(GatewayServiceGrpc.getWatchNodesMethod(), ServerCalls.asyncServerStreamingCall(this::watch))
                .build();
    }

    private <Q, R> ServerCallHandler<Q, R> unary(Function<Q, R> handler) {
        return ServerCalls.asyncUnaryCall((request, reply) -> faults.respond(reply, () -> handler.apply(request)));
    }

    private void watch(WatchNodesRequest request, StreamObserver<WatchNodesResponse> reply) {
        if (faults.admits(reply)) {
            namespace.watch(request, (ServerCallStreamObserver<WatchNodesResponse>) reply);
        }
    }

    private StreamObserver<HeartbeatRequest> keepAlive(StreamObserver<HeartbeatResponse> responseObserver) {
        FakeStream stream = new FakeStream(responseObserver);
        streams.add(stream);
        if (!servesStreams) {
            stream.fail(FaultInjection.refusal(Status.Code.UNIMPLEMENTED, ""));
        }
        return stream;
    }

    void serveStreams(boolean served) {
        servesStreams = served;
    }

    /**
     * Fails all open streams with UNAVAILABLE.
     *
     * @param retryAfter the retry delay to send to the clients, or null to send none
     */
    void breakStreams(@Nullable Duration retryAfter) {
        streams.forEach(
                stream -> stream.fail(FaultInjection.refusal(Status.Code.UNAVAILABLE, "STREAM_BROKEN", retryAfter)));
    }

    int requestedStreamCount() {
        return streams.size();
    }

    int openStreamCount() {
        return (int) streams.stream().filter(FakeStream::isOpen).count();
    }

    /**
     * The server side of one heartbeat stream. Delegates each heartbeat to the {@link FakeNamespace}, unless a fault is
     * injected. Guarded by {@code this}.
     */
    private final class FakeStream implements StreamObserver<HeartbeatRequest> {

        private final StreamObserver<HeartbeatResponse> responseObserver;
        private boolean closed;

        FakeStream(StreamObserver<HeartbeatResponse> responseObserver) {
            this.responseObserver = responseObserver;
        }

        @Override
        public synchronized void onNext(HeartbeatRequest request) {
            if (!closed) {
                closed = faults.respondOnStream(responseObserver, () -> namespace.heartbeat(request));
            }
        }

        @Override
        public synchronized void onError(Throwable cause) {
            closed = true;
        }

        @Override
        public synchronized void onCompleted() {
            if (!closed) {
                closed = true;
                responseObserver.onCompleted();
            }
        }

        synchronized void fail(StatusRuntimeException error) {
            if (!closed) {
                closed = true;
                responseObserver.onError(error);
            }
        }

        synchronized boolean isOpen() {
            return !closed;
        }
    }
}
