package io.rollcall.client.testing;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Tracks every heartbeat stream that clients have opened on the fake gateway, including streams that were refused or
 * have closed. Thread-safe.
 */
final class FakeStreams {

    private final FakeNamespace namespace;
    private final FaultInjection faults;
    private final List<FakeStream> streams = new CopyOnWriteArrayList<>();
    private volatile boolean isSupported = true;

    FakeStreams(FakeNamespace namespace, FaultInjection faults) {
        this.namespace = namespace;
        this.faults = faults;
    }

    StreamObserver<HeartbeatRequest> open(StreamObserver<HeartbeatResponse> responseObserver) {
        FakeStream stream = new FakeStream(namespace, faults, responseObserver);
        streams.add(stream);
        if (!isSupported) {
            stream.fail(FaultInjection.refusal(Status.Code.UNIMPLEMENTED, ""));
        }
        return stream;
    }

    void setSupported(boolean served) {
        isSupported = served;
    }

    /**
     * Fails all open streams with UNAVAILABLE.
     *
     * @param retryAfter the retry delay to send to the clients, or null to send none
     */
    void breakAll(@Nullable Duration retryAfter) {
        streams.forEach(
                stream -> stream.fail(FaultInjection.refusal(Status.Code.UNAVAILABLE, "STREAM_BROKEN", retryAfter)));
    }

    int requestedCount() {
        return streams.size();
    }

    int open() {
        return (int) streams.stream().filter(FakeStream::isOpen).count();
    }
}
