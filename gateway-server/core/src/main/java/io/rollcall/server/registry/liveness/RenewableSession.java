package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.config.LeaseTiming;

/**
 * A node session that a heartbeat stream keeps alive. The session's lease is held by the gateway that owns the
 * namespace, which may be this gateway or another one. Thread-safe.
 */
public interface RenewableSession {
    /**
     * Returns the heartbeat interval and node timeout to send in the reply to a heartbeat. Call this method only after
     * that heartbeat has renewed the lease. The order matters while the node timeout is being shortened: the gateway
     * honors the old timeout only for renewals up to that change, so a later renewal must not be answered with the old
     * timeout (T1).
     */
    LeaseTiming announcedTiming();

    /**
     * Records that the heartbeat stream closed while the session was still registered.
     *
     * @param lastHeartbeat the {@link Ticker} time of the last heartbeat on the stream
     * @param followsPause whether the stream closed shortly after {@linkplain LongPauses a long pause} of a gateway.
     *     Healthy nodes then close their streams too, so {@code stream-grace} does not apply (T4). The break still counts
     *     when another node joins, because that node must not join members that were killed
     */
    void recordBrokenStream(long lastHeartbeat, long now, boolean followsPause);
}
