package io.rollcall.systemtests.api;

import io.grpc.stub.StreamObserver;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A {@code KeepAlive} stream that sends one heartbeat and then stays open. */
final class HeartbeatStream implements StreamObserver<HeartbeatResponse> {
    private final CompletableFuture<HeartbeatResponse> reply =
            new CompletableFuture<HeartbeatResponse>().orTimeout(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    private final CompletableFuture<Boolean> end =
            new CompletableFuture<Boolean>().orTimeout(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    private final StreamObserver<HeartbeatRequest> requests;

    HeartbeatStream(MemberChannel channel, int node, long incarnation) {
        requests = GatewayServiceGrpc.newStub(channel.channel()).keepAlive(this);
        requests.onNext(HeartbeatRequest.newBuilder()
                .setNodeId(node)
                .setIncarnation(incarnation)
                .build());
    }

    CompletableFuture<HeartbeatResponse> reply() {
        return reply;
    }

    /** Returns a future that completes when the gateway has closed the stream cleanly. */
    CompletableFuture<Boolean> end() {
        return end;
    }

    /** Closes the stream cleanly. */
    void complete() {
        requests.onCompleted();
    }

    @Override
    public void onNext(HeartbeatResponse message) {
        reply.complete(message);
    }

    @Override
    public void onError(Throwable error) {
        reply.completeExceptionally(error);
        end.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
        reply.completeExceptionally(new AssertionError("the stream closed without a reply"));
        end.complete(true);
    }
}
