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

/** Notes what the gateways answer to one node, whichever client it uses. Thread-safe. */
final class Acknowledgements implements ClientInterceptor {
    private long lastAt = System.nanoTime();
    private long longestGap;
    private int notFound;
    private int bootstraps;

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(ClientCall.Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(R reply) {
                                note(reply);
                                super.onMessage(reply);
                            }
                        },
                        headers);
            }
        };
    }

    private synchronized void note(Object reply) {
        if (reply instanceof RegisterNodeResponse registered && registered.getIsBootstrap()) {
            bootstraps++;
        } else if (reply instanceof HeartbeatResponse beat && beat.getStatus().equals("acknowledged")) {
            long now = System.nanoTime();
            longestGap = Math.max(longestGap, now - lastAt);
            lastAt = now;
        } else if (reply instanceof HeartbeatResponse) {
            notFound++;
        }
    }

    /** @param nanos of {@link System#nanoTime} */
    synchronized boolean hasOneAfter(long nanos) {
        return lastAt - nanos > 0;
    }

    /** Returns the longest time between two acknowledged heartbeats since it was asked last. */
    synchronized Duration takeLongestGap() {
        Duration gap = Duration.ofNanos(longestGap);
        longestGap = 0;
        return gap;
    }

    /** Returns how often the node was told to register again. */
    synchronized int notFound() {
        return notFound;
    }

    synchronized boolean wasToldToFound() {
        return bootstraps > 0;
    }
}
