package io.rollcall.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;

/**
 * A call listener for interceptor tests. It takes the place of the service, and records the call events that the
 * interceptor forwards.
 */
public final class RecordingCallListener<Q> extends ServerCall.Listener<Q> {
    private final List<String> events = new ArrayList<>();

    /**
     * Sends each kind of call event to {@code interceptorListener}, and asserts that the interceptor forwards all of
     * the events to this recording listener.
     */
    public void assertAllEventsForwarded(ServerCall.Listener<Q> interceptorListener, Q message) {
        interceptorListener.onReady();
        interceptorListener.onMessage(message);
        interceptorListener.onHalfClose();
        interceptorListener.onComplete();
        interceptorListener.onCancel();
        assertThat(events).containsExactly("ready", "message", "half-close", "complete", "cancel");
    }

    @Override
    public void onReady() {
        events.add("ready");
    }

    @Override
    public void onMessage(Q message) {
        events.add("message");
    }

    @Override
    public void onHalfClose() {
        events.add("half-close");
    }

    @Override
    public void onComplete() {
        events.add("complete");
    }

    @Override
    public void onCancel() {
        events.add("cancel");
    }
}
