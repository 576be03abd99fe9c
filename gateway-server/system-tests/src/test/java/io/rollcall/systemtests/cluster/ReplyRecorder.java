package io.rollcall.systemtests.cluster;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeResponse;
import java.time.Duration;

/** Records the registration and heartbeat replies that one node receives, with any kind of client. Thread-safe. */
final class ReplyRecorder implements ClientInterceptor {
    private long lastAckNanos = System.nanoTime();
    private long maxGapNanos;
    private int notFoundCount;
    private int bootstrapGrants;

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(ClientCall.Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(R reply) {
                                recordReply(reply);
                                super.onMessage(reply);
                            }
                        },
                        headers);
            }
        };
    }

    private synchronized void recordReply(Object reply) {
        if (reply instanceof RegisterNodeResponse registered && registered.getIsBootstrap()) {
            bootstrapGrants++;
        } else if (reply instanceof HeartbeatResponse heartbeat
                && heartbeat.getStatus().equals("acknowledged")) {
            long now = System.nanoTime();
            maxGapNanos = Math.max(maxGapNanos, now - lastAckNanos);
            lastAckNanos = now;
        } else if (reply instanceof HeartbeatResponse) {
            notFoundCount++;
        }
    }

    /**
     * Returns whether a heartbeat was acknowledged after the given time.
     *
     * @param nanos a value of {@link System#nanoTime}
     */
    synchronized boolean hasAckAfter(long nanos) {
        return lastAckNanos - nanos > 0;
    }

    /** Returns the longest gap between two acknowledged heartbeats since the previous call to this method. */
    synchronized Duration getAndResetMaxGap() {
        Duration gap = Duration.ofNanos(maxGapNanos);
        maxGapNanos = 0;
        return gap;
    }

    /**
     * Returns the number of heartbeats that the gateway answered with {@code not_found}. Each such reply forces the
     * node to register again.
     */
    synchronized int notFoundCount() {
        return notFoundCount;
    }

    synchronized boolean receivedBootstrapGrant() {
        return bootstrapGrants > 0;
    }
}
