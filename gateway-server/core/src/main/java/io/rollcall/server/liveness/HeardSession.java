package io.rollcall.server.liveness;

/** A session that a stream of heartbeats keeps alive: its lease here, or at the gateway that decides. Thread-safe. */
public interface HeardSession {
    /**
     * Records that the stream ended without the session leaving.
     *
     * @param beat when the last heartbeat arrived on it; see {@link Ticker}
     */
    void streamBroke(long beat, long now);
}
