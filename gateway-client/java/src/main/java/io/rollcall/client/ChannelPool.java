package io.rollcall.client;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds one gRPC channel for each configured gateway address. Calls use the preferred address until it fails, at which
 * point the next address becomes preferred. About five minutes after such a failover, the pool probes the first
 * (primary) address. If the primary responds, the pool switches back to it.
 *
 * <p>When the credentials change, new calls use new connections, and the old connections close after their last call.
 * Thread-safe: mutable state is guarded by {@code this}.
 */
final class ChannelPool implements AutoCloseable {

    private static final Duration FAILBACK_DELAY = Duration.ofMinutes(5);
    private static final long HEALTH_CHECK_TIMEOUT_MILLIS = 2_000;

    private final List<Target> targets;
    private final Supplier<? extends Dialer> dialers;
    private final Supplier<List<String>> stamps;
    private final RandomGenerator random;
    private final LongSupplier nanoClock;
    private final Map<Target, ServerChannel> channels = new HashMap<>();
    private @Nullable Dialer current;
    private int preferred;
    /**
     * The time of the next probe of the primary address, as a {@code nanoTime} value. Used only after a failover to
     * another address.
     */
    private long nextProbeAt;

    private boolean isProbing;
    private boolean closed;

    /**
     * @param targets the addresses, in order of preference
     * @param stamps supplies a value that changes whenever a credential file changes
     */
    ChannelPool(
            List<Target> targets,
            Supplier<? extends Dialer> dialers,
            Supplier<List<String>> stamps,
            RandomGenerator random) {
        this(targets, dialers, stamps, random, System::nanoTime);
    }

    ChannelPool(
            List<Target> targets,
            Supplier<? extends Dialer> dialers,
            Supplier<List<String>> stamps,
            RandomGenerator random,
            LongSupplier nanoClock) {
        this.targets = List.copyOf(targets);
        this.dialers = dialers;
        this.stamps = stamps;
        this.random = random;
        this.nanoClock = nanoClock;
    }

    /** Returns a value that changes whenever a credential file changes. */
    List<String> stamps() {
        return stamps.get();
    }

    /** Returns the validity periods of the client's certificate and token. */
    List<Validity> credentials() {
        return dialers.get().credentials();
    }

    /**
     * Returns the channel to the preferred address. If the credentials have changed, all existing channels are replaced
     * first.
     *
     * @throws IllegalStateException if the client was closed
     */
    synchronized ServerChannel preferred() {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
        Dialer dialer = dialers.get();
        if (dialer != current) {
            channels.values().forEach(ServerChannel::retire);
            channels.clear();
            current = dialer;
        }
        return channelTo(targets.get(preferred));
    }

    /**
     * Fails over from {@code server} to the next address in the list. Does nothing if {@code server} is no longer the
     * preferred channel, for example because another thread has already failed over.
     */
    synchronized void failOverFrom(ServerChannel server) {
        if (channels.get(targets.get(preferred)) == server) {
            if (preferred == 0) {
                scheduleProbe();
            }
            preferred = (preferred + 1) % targets.size();
        }
    }

    private void scheduleProbe() {
        nextProbeAt = nanoClock.getAsLong() + Math.round(FAILBACK_DELAY.toNanos() * (0.8 + random.nextDouble() * 0.4));
    }

    /**
     * Starts an asynchronous health check (probe) of the primary address if one is due. Does nothing unless the pool
     * has failed over to another address.
     */
    void probePrimaryIfDue() {
        ServerChannel primary;
        synchronized (this) {
            if (closed || preferred == 0 || isProbing || nanoClock.getAsLong() - nextProbeAt < 0) {
                return;
            }
            isProbing = true;
            primary = channelTo(targets.get(0));
        }
        ClientCalls.asyncUnaryCall(
                primary.channel()
                        .newCall(
                                GatewayServiceGrpc.getHealthCheckMethod(),
                                CallOptions.DEFAULT.withDeadlineAfter(
                                        HEALTH_CHECK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)),
                HealthCheckRequest.getDefaultInstance(),
                new StreamObserver<HealthCheckResponse>() {
                    @Override
                    public void onNext(HealthCheckResponse response) {
                        onProbeResult(true);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        onProbeResult(false);
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    /**
     * Handles the result of probing the primary address. If the primary is serving, it becomes the preferred address
     * again, and streams on the fallback address are canceled so that they reopen on the primary. If the primary is not
     * serving, another probe is scheduled.
     */
    private void onProbeResult(boolean isServing) {
        ServerChannel previous = null;
        synchronized (this) {
            isProbing = false;
            if (!isServing) {
                scheduleProbe();
            } else if (preferred != 0 && !closed) {
                previous = channels.remove(targets.get(preferred));
                preferred = 0;
            }
        }
        if (previous != null) {
            previous.retire();
        }
    }

    private ServerChannel channelTo(Target target) {
        Dialer dialer = Objects.requireNonNull(current, "preferred() must be called first");
        return channels.computeIfAbsent(target, address -> new ServerChannel(address, dialer));
    }

    int size() {
        return targets.size();
    }

    @Override
    public void close() {
        List<ServerChannel> open;
        synchronized (this) {
            closed = true;
            open = new ArrayList<>(channels.values());
            channels.clear();
        }
        open.forEach(ServerChannel::shutdownNow);
    }
}
