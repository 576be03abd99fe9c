package io.rollcall.client;

import io.grpc.CallCredentials;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The channel to one gateway address. Tracks failed calls to decide when to reconnect. Thread-safe. */
final class ServerChannel {

    /**
     * The connection is reopened after this many consecutive calls have timed out. If the gateway's host crashes, no
     * TCP reset is sent, so the connection appears to stay open while every call times out.
     */
    private static final int MAX_MISSED_DEADLINES = 2;

    private final Target target;
    private final ManagedChannel channel;
    private final Dialer dialer;
    private final AtomicInteger missedDeadlines = new AtomicInteger();
    private final Set<Runnable> streams = ConcurrentHashMap.newKeySet();

    ServerChannel(Target target, Dialer dialer) {
        this.target = target;
        this.channel = dialer.dial(target);
        this.dialer = dialer;
    }

    Target target() {
        return target;
    }

    Channel channel() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            connectAtNextCall();
        }
        return ClientInterceptors.intercept(channel, new LostConnectionInterceptor());
    }

    /**
     * Makes the next call open a new connection immediately. This bypasses gRPC's own reconnect backoff, which grows to
     * two minutes, so that only the client's retry logic determines the delay.
     */
    private void connectAtNextCall() {
        channel.enterIdle();
    }

    @Nullable
    CallCredentials token() {
        return dialer.token();
    }

    /** Converts the failure of a call or stream into an exception that explains the cause. */
    GatewayException describe(StatusRuntimeException failure) {
        return GatewayException.of(failure, target, dialer.fault(target, failure));
    }

    void recordResponse() {
        missedDeadlines.set(0);
    }

    void recordFailure(Status.Code code) {
        // Reset gRPC's reconnect backoff. The channel() method also resets the backoff, but only in the
        // TRANSIENT_FAILURE state, and a call can fail before the channel has entered that state.
        if (code == Status.Code.UNAVAILABLE && channel.getState(false) != ConnectivityState.READY) {
            connectAtNextCall();
        }
        if (code == Status.Code.DEADLINE_EXCEEDED && missedDeadlines.incrementAndGet() >= MAX_MISSED_DEADLINES) {
            missedDeadlines.set(0);
            channel.enterIdle();
        }
    }

    /**
     * Shuts down this channel because it is being replaced. Unary calls in flight may continue until their deadline.
     * Open streams are canceled, because they have no deadline and would keep the connection open indefinitely.
     */
    void retire() {
        channel.shutdown();
        streams.forEach(Runnable::run);
    }

    /**
     * Registers a stream so that it is canceled when this channel is shut down by {@link #retire}.
     *
     * @param canceler a callback that cancels the stream. It normally runs on the thread that calls {@link #retire}. If
     *     the channel has already been shut down, the callback runs immediately on the calling thread.
     */
    void registerStream(Runnable canceler) {
        streams.add(canceler);
        if (isRetired()) {
            canceler.run();
        }
    }

    void unregisterStream(Runnable canceler) {
        streams.remove(canceler);
    }

    boolean isRetired() {
        return channel.isShutdown();
    }

    void shutdownNow() {
        channel.shutdownNow();
    }

    @Override
    public String toString() {
        return target.toString();
    }
}
