package io.rollcall.client.testing;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;

/**
 * The server side of one heartbeat stream. Delegates each heartbeat to the {@link FakeNamespace}, unless a fault is
 * injected. Guarded by {@code this}.
 */
final class FakeStream implements StreamObserver<HeartbeatRequest> {

    private final FakeNamespace namespace;
    private final FaultInjection faults;
    private final StreamObserver<HeartbeatResponse> responseObserver;
    private boolean closed;

    FakeStream(FakeNamespace namespace, FaultInjection faults, StreamObserver<HeartbeatResponse> responseObserver) {
        this.namespace = namespace;
        this.faults = faults;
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
