package io.rollcall.server.cluster.forward;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** An in-memory unary call that runs through an {@link AwaitOwnerInterceptor}. */
public final class HeldCall<R> extends ServerCall<HeartbeatRequest, HeartbeatResponse> {
    private final CompletableFuture<R> result = new CompletableFuture<>();

    private HeldCall() {}

    /** Runs a call through the interceptor and returns its result. The service is invoked once per attempt. */
    public static <R> CompletableFuture<R> through(
            AwaitOwnerInterceptor interceptor, Supplier<CompletableFuture<R>> service) {
        HeldCall<R> call = new HeldCall<>();
        Context.current()
                .withValue(CurrentCall.KEY, CallIdentity.GATEWAY)
                .run(() -> interceptor
                        .interceptCall(call, new Metadata(), (attempt, _) -> {
                            service.get().whenComplete((value, failure) -> {
                                if (failure == null) {
                                    call.result.complete(value);
                                } else {
                                    attempt.close(Status.UNKNOWN.withCause(failure), new Metadata());
                                }
                            });
                            return new ServerCall.Listener<>() {};
                        })
                        .onHalfClose());
        return call.result;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        result.completeExceptionally(status.asException());
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(HeartbeatResponse message) {}

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public MethodDescriptor<HeartbeatRequest, HeartbeatResponse> getMethodDescriptor() {
        return GatewayServiceGrpc.getHeartbeatMethod();
    }
}
