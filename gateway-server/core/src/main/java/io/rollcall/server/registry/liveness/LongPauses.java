package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.config.LeaseTiming;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The recent {@linkplain GatewayPauses pauses of the gateway} after which nodes may have to reconnect (T4). Immutable.
 *
 * <p>If a heartbeat misses its deadline, the client closes its stream, and retries with a backoff of up to one
 * heartbeat interval. A pause is therefore <em>long</em> for a node if it lasts for at least that deadline. The gateway
 * sees the closed stream only when it resumes. For example, with the default settings:
 *
 * <pre>
 *   at   0 s   the gateway's process is stopped
 *   at  20 s   a node sends a heartbeat on its stream
 *   at  30 s   the heartbeat misses its deadline, and the node closes the stream
 *   at 118 s   another attempt fails, and the node chooses a backoff of 25 s
 *   at 120 s   the gateway resumes, and reads the old heartbeat and the end of the stream, as if the node had crashed
 *   at 143 s   the node reconnects
 * </pre>
 *
 * @param pauses oldest first. A pause supersedes the earlier ones that were no longer, so the lengths decrease
 */
record LongPauses(List<LongPause> pauses) {
    static final LongPauses NONE = new LongPauses(List.of());

    /** Both clients give a heartbeat one interval, within these bounds. The upper one is their default deadline. */
    private static final Duration MIN_DEADLINE = Duration.ofSeconds(1);

    static final Duration MAX_DEADLINE = Duration.ofSeconds(10);

    /**
     * All values are nanoseconds, and the times are on the monotonic clock.
     *
     * @param length at most {@link #MAX_DEADLINE}, because all longer pauses have the same effect
     * @param reachableAt the end of the pause, or of a backlog of TLS handshakes that followed it
     */
    record LongPause(long length, long end, long reachableAt) {}

    /** Returns the nanoseconds after which a client abandons a heartbeat. */
    static long deadline(LeaseTiming timing) {
        return Math.clamp(timing.heartbeatInterval().toNanos(), MIN_DEADLINE.toNanos(), MAX_DEADLINE.toNanos());
    }

    /** Adds a pause that ends now, unless it is too short to affect any node. */
    LongPauses withPause(long length, long now) {
        if (length < MIN_DEADLINE.toNanos()) {
            return this;
        }
        LongPause added = new LongPause(Math.min(length, MAX_DEADLINE.toNanos()), now, now);
        Stream<LongPause> longer = pauses.stream().filter(pause -> pause.length() > added.length());
        return new LongPauses(Stream.concat(longer, Stream.of(added)).toList());
    }

    /** Records that connections are queued for their TLS handshakes, which may include those of returning nodes. */
    LongPauses withBacklog(long now) {
        return new LongPauses(pauses.stream()
                .map(pause -> now - pause.end() <= NamespaceSweep.MAX_RECONNECT_TIME.toNanos()
                        ? new LongPause(pause.length(), pause.end(), now)
                        : pause)
                .toList());
    }

    /** Returns the latest pause that was long for a node with the given timing, or null if there is none. */
    @Nullable
    LongPause latest(LeaseTiming timing) {
        for (LongPause pause : pauses.reversed()) {
            if (pause.length() >= deadline(timing)) {
                return pause;
            }
        }
        return null;
    }
}
