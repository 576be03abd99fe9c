package io.rollcall.client.internal.connection;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.client.GatewayException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The channel to one gateway address. Tracks failed calls to decide when to reconnect. Thread-safe. */
public final class ServerChannel {

    /**
     * The connection is reopened after this many consecutive calls have timed out. If the gateway's host crashes, no
     * TCP reset is sent, so the connection appears to stay open while every call times out.
     */
    private static final int MAX_MISSED_DEADLINES = 2;

    /**
     * If a new connection fails after more than this time, the client assumes that the TCP connection was established
     * and that the gateway did not answer the TLS handshake. A TCP connection attempt would have timed out sooner.
     */
    private static final Duration SLOW_HANDSHAKE = Duration.ofSeconds(6);

    private final HandshakeTimeout timeouts;
    private final Target target;
    private final Dialer dialer;
    private final AtomicInteger missedDeadlines = new AtomicInteger();
    private final Set<Runnable> streams = ConcurrentHashMap.newKeySet();
    /** The watches that {@link #moveWatchesTo} may cancel, each with the gRPC channel on which it runs. */
    private final Map<Runnable, ManagedChannel> watches = new ConcurrentHashMap<>();
    /** The gRPC channels that were replaced by {@link #reconnect} and may still have calls in flight. */
    private final Set<ManagedChannel> replaced = ConcurrentHashMap.newKeySet();

    private volatile ManagedChannel channel;
    private volatile boolean isRetired;

    /** The latest attempt to connect, or null once the gateway has responded on that connection. */
    private volatile HandshakeTimeout.@Nullable Attempt attempt;

    public ServerChannel(Target target, Dialer dialer, HandshakeTimeout timeouts) {
        this.timeouts = timeouts;
        this.target = target;
        this.channel = dialer.dial(target, this::handshakeTimeout);
        this.dialer = dialer;
    }

    Target target() {
        return target;
    }

    /**
     * Returns the gRPC channel to use for the next call. Do not keep it for later calls, because it is replaced when
     * its connection fails.
     */
    public Channel channel() {
        reconnectIfFailed(channel);
        ManagedChannel current = channel;
        recordIfIdle(current);
        HandshakeTimeout.Attempt pending = current.getState(false) == ConnectivityState.READY ? null : attempt;
        BooleanSupplier hasWaited = () -> pending != null && pending.hasLasted(SLOW_HANDSHAKE);
        return ClientInterceptors.intercept(current, new LostConnectionInterceptor(hasWaited, status -> {
            if (ConnectionFault.isPortClosed(status)) {
                timeouts.recordRefusal();
            }
            // Replace the gRPC channel now, so that the next call opens a new connection. Waiting for the state
            // TRANSIENT_FAILURE is not enough, because a call can fail before the channel enters that state.
            if (current.getState(false) != ConnectivityState.READY) {
                reconnect(current);
            }
        }));
    }

    /**
     * Records the start of a connection attempt if the channel is idle, because an idle channel connects when it is
     * used.
     */
    private void recordIfIdle(ManagedChannel used) {
        if (used.getState(false) == ConnectivityState.IDLE) {
            attempt = timeouts.beginAttempt();
        }
    }

    Duration handshakeTimeout() {
        HandshakeTimeout.Attempt current = attempt;
        return current == null ? HandshakeTimeout.MIN : current.timeout();
    }

    /**
     * Returns whether the channel has been connecting for longer than a TCP connection attempt can take. In that case,
     * the gateway has accepted the connection, but has not finished the TLS handshake.
     */
    boolean isAwaitingHandshake() {
        HandshakeTimeout.Attempt pending = attempt;
        return pending != null
                && pending.hasLasted(HandshakeTimeout.MIN)
                && channel.getState(false) == ConnectivityState.CONNECTING;
    }

    /** Abandons a connection that is still being established. It closes when the calls that wait for it have ended. */
    void stopConnecting() {
        ManagedChannel current = channel;
        if (current.getState(false) == ConnectivityState.CONNECTING) {
            reconnect(current);
        }
    }

    private void reconnectIfFailed(ManagedChannel used) {
        if (used.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            reconnect(used);
        }
    }

    /**
     * Makes the next call open a new connection immediately, unless {@code failed} has already been replaced. Calls in
     * flight continue. This bypasses gRPC's own reconnect backoff, which grows to two minutes, so that only the
     * client's retry logic determines the delay.
     *
     * <p>{@link ManagedChannel#enterIdle} is no substitute. In grpc-java 1.83, each subchannel that it discards keeps
     * reconnecting for 5 s, so a restarted gateway would receive a connection for every recent failure.
     */
    private void reconnect(ManagedChannel failed) {
        synchronized (this) {
            if (!Objects.equals(channel, failed) || isRetired) {
                return;
            }
            replaced.removeIf(ManagedChannel::isTerminated);
            replaced.add(failed);
            missedDeadlines.set(0);
            channel = dialer.dial(target, this::handshakeTimeout);
        }
        failed.shutdown();
    }

    /** Starts to connect, and runs the action once the connection is ready, has failed or was closed. */
    void afterConnecting(Runnable action) {
        recordIfIdle(channel);
        afterConnecting(channel, action);
    }

    private static void afterConnecting(ManagedChannel channel, Runnable action) {
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
            channel.notifyWhenStateChanged(state, () -> afterConnecting(channel, action));
        } else {
            action.run();
        }
    }

    @Nullable
    public CallCredentials token() {
        return dialer.token();
    }

    public CallOptions withToken(CallOptions options) {
        return options.withCallCredentials(token());
    }

    /** Converts the failure of a call or stream into an exception that explains the cause. */
    public GatewayException describe(StatusRuntimeException failure) {
        return Failures.of(failure, target, dialer.fault(target, failure));
    }

    boolean hasResponded() {
        return attempt == null;
    }

    void recordResponse() {
        attempt = null;
        timeouts.recordResponse();
        missedDeadlines.set(0);
    }

    void recordFailure(Status.Code code) {
        if (code != Status.Code.DEADLINE_EXCEEDED) {
            return;
        }
        ManagedChannel current = channel;
        HandshakeTimeout.Attempt pending = attempt;
        boolean isNew = pending != null && pending.isInGracePeriod();
        if (missedDeadlines.incrementAndGet() >= MAX_MISSED_DEADLINES && !isNew) {
            reconnect(current);
        } else if (current.getState(false) == ConnectivityState.CONNECTING) {
            current.notifyWhenStateChanged(ConnectivityState.CONNECTING, () -> {
                if (Objects.equals(current, channel)) {
                    missedDeadlines.set(0); // Timeouts during the handshake do not count against the connection.
                }
                reconnectIfFailed(current); // Otherwise gRPC would keep connecting, even after a failover.
            });
        }
    }

    /**
     * Shuts down this channel because it is being replaced. Unary calls in flight may continue until their deadline.
     * Open streams are canceled, because they have no deadline and would keep the connection open indefinitely.
     */
    void retire() {
        markRetired().shutdown();
        streams.forEach(Runnable::run);
    }

    /**
     * Registers a stream so that it is canceled when this channel is shut down by {@link #retire}.
     *
     * @param canceler a callback that cancels the stream. It normally runs on the thread that calls {@link #retire}. If
     *     the channel has already been shut down, the callback runs immediately on the calling thread.
     */
    public void registerStream(Runnable canceler) {
        streams.add(canceler);
        if (isRetired()) {
            canceler.run();
        }
    }

    /**
     * Registers a watch's stream like {@link #registerStream}, so that {@link #moveWatchesTo} can cancel it too. The
     * watch is recorded as running on the current gRPC channel. Call {@link #channel()} first, because that call may
     * replace the gRPC channel.
     */
    void registerWatch(Runnable canceler) {
        watches.put(canceler, channel);
        registerStream(canceler);
    }

    public void unregisterStream(Runnable canceler) {
        streams.remove(canceler);
        watches.remove(canceler);
    }

    /**
     * Cancels this channel's watches so that they reopen on the current connection of {@code destination}. Does nothing
     * unless that connection is ready.
     *
     * <p>{@code destination} may be this same object. After a {@link #reconnect}, its watches still run on the old
     * connection, and must move to the new one.
     */
    void moveWatchesTo(ServerChannel destination) {
        watches.forEach((canceler, used) -> {
            ManagedChannel next = destination.channel;
            if (!Objects.equals(used, next)
                    && next.getState(false) == ConnectivityState.READY
                    && watches.remove(canceler, used)) {
                canceler.run();
            }
        });
    }

    public boolean isRetired() {
        return isRetired;
    }

    /** Prevents further reconnects, and returns the last gRPC channel. */
    private synchronized ManagedChannel markRetired() {
        isRetired = true;
        return channel;
    }

    public void shutdownNow() {
        markRetired().shutdownNow();
        replaced.forEach(ManagedChannel::shutdownNow);
    }

    @Override
    public String toString() {
        return target.toString();
    }
}
