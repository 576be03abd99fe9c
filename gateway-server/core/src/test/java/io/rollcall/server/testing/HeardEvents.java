package io.rollcall.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;

/** Stands for a service behind an interceptor: remembers which events of a call come through. */
public final class HeardEvents<Q> extends ServerCall.Listener<Q> {
    private final List<String> events = new ArrayList<>();

    /** Has an interceptor's listener hear each event, and expects that all of them come through. */
    public void requireAllThrough(ServerCall.Listener<Q> outer, Q message) {
        outer.onReady();
        outer.onMessage(message);
        outer.onHalfClose();
        outer.onComplete();
        outer.onCancel();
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
