package io.rollcall.server.cluster;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A unary call through a {@link HoldingInterceptor}, without a network. */
public final class HeldCall<R> extends ServerCall<HeartbeatRequest, HeartbeatResponse> {
    private final CompletableFuture<R> answer = new CompletableFuture<>();

    private HeldCall() {}

    /** Returns the answer of the service, which is asked once for each attempt. */
    public static <R> CompletableFuture<R> through(HoldingInterceptor holding, Supplier<CompletableFuture<R>> service) {
        HeldCall<R> call = new HeldCall<>();
        Context.current().withValue(CurrentCall.KEY, CallIdentity.GATEWAY).run(() -> holding.interceptCall(
                        call, new Metadata(), (attempt, headers) -> {
                            service.get().whenComplete((found, failure) -> {
                                if (failure == null) {
                                    call.answer.complete(found);
                                } else {
                                    attempt.close(Status.UNKNOWN.withCause(failure), new Metadata());
                                }
                            });
                            return new ServerCall.Listener<>() {};
                        })
                .onHalfClose());
        return call.answer;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        answer.completeExceptionally(status.asException());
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
