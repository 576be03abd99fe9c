package io.rollcall.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a client away from a gateway that has lost contact with etcd, to a gateway with fresher state (R2). A search
 * calls {@code GetLeader} at each other address, on a new connection, only to learn that gateway's revision and how
 * long its state has been stale (see {@link GatewayState}). The client moves only if one of the replies is fresher. A
 * search cannot use the health check instead, because that check fails at every gateway that has lost etcd, and so does
 * not show which of them is freshest.
 *
 * <p>While the state stays stale, the interval between searches doubles from about 1 s to about 30 s, so that an outage
 * of etcd causes little additional load. Thread-safe: mutable state is guarded by {@code this}.
 */
final class GatewaySearch {
    private static final Logger log = LoggerFactory.getLogger(GatewaySearch.class);
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ChannelPool pool;
    private final RandomGenerator random;
    private final LongSupplier nanoClock;
    private long lastSearchAt;
    private long interval;
    private double jitter = 1;
    private boolean isSearching;
    /** The number of searches since a gateway last replied with up-to-date state. */
    private int searches;

    GatewaySearch(ChannelPool pool, RandomGenerator random, LongSupplier nanoClock) {
        this.pool = pool;
        this.random = random;
        this.nanoClock = nanoClock;
        this.lastSearchAt = nanoClock.getAsLong();
    }

    /**
     * Searches for a fresher gateway and switches the client to it, if {@code state} is stale and a search is due.
     * Blocks for at most {@code timeout}.
     *
     * @param state the state that the gateway at {@code server} has just reported
     * @return true if {@code state} is stale and the client has left {@code server}, so that the caller should repeat
     *     its request
     */
    boolean leaveIfStale(ServerChannel server, GatewayState state, Duration timeout) {
        if (state.isCurrent()) {
            resetInterval();
            return false;
        }
        if (!server.isRetired() && beginIfDue(server, state)) {
            try {
                search(server, state, timeout);
            } finally {
                finish();
            }
        }
        return server.isRetired();
    }

    private synchronized void resetInterval() {
        searches = 0;
        interval = Math.min(interval, MIN_INTERVAL_NANOS);
    }

    private synchronized boolean beginIfDue(ServerChannel server, GatewayState state) {
        if (isSearching || nanoClock.getAsLong() - lastSearchAt < interval * jitter) {
            return false;
        }
        if (searches == 0) {
            log.warn(
                    "Gateway {} has lost contact with etcd, and its state is {} ms old; searching for a fresher gateway",
                    server,
                    state.age().toMillis());
        }
        isSearching = true;
        return true;
    }

    private synchronized void finish() {
        isSearching = false;
        lastSearchAt = nanoClock.getAsLong();
        interval = searches++ == 0 ? MIN_INTERVAL_NANOS : Math.min(2 * interval, MAX_INTERVAL_NANOS);
        jitter = 0.8 + random.nextDouble() * 0.4;
    }

    private void search(ServerChannel stale, GatewayState state, Duration timeout) {
        List<ServerChannel> candidates = pool.dialAlternativesTo(stale);
        ServerChannel adopted = null;
        try {
            ServerChannel freshest = freshest(candidates, state, timeout);
            if (freshest != null && pool.switchTo(freshest, stale)) {
                adopted = freshest;
                log.info("Switched from gateway {} to gateway {}, which has fresher state", stale, freshest);
            }
        } finally {
            for (ServerChannel candidate : candidates) {
                if (candidate != adopted) {
                    candidate.shutdownNow();
                }
            }
        }
    }

    /** Returns the first candidate with current state, or else the freshest one. Null if no candidate is fresher. */
    private static @Nullable ServerChannel freshest(
            List<ServerChannel> candidates, GatewayState stale, Duration timeout) {
        ServerChannel best = null;
        GatewayState bestState = stale;
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        try (Attempts<GetLeaderRequest, GetLeaderResponse> checks =
                new Attempts<>(GatewayServiceGrpc.getGetLeaderMethod(), GetLeaderRequest.getDefaultInstance())) {
            candidates.forEach(candidate -> checks.start(candidate, candidate.withToken(options)));
            while (!checks.isEmpty() && !bestState.isCurrent()) {
                Attempts.Attempt<GetLeaderResponse> check = checks.awaitNext();
                try {
                    GatewayState state = GatewayState.of(check.reply());
                    if (state.isFresherThan(bestState)) {
                        best = check.server();
                        bestState = state;
                    }
                } catch (StatusRuntimeException e) {
                    log.debug("Gateway {} is not available: {}", check.server(), e.getMessage());
                }
            }
        }
        return best;
    }
}
