package io.rollcall.client.internal.connection;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a client waits for a gateway that has accepted a connection but does not respond. If the gateway is
 * overloaded, reconnecting only adds to its work. If it is frozen behind a load balancer, however, reconnecting is the
 * only way to reach another one.
 *
 * <p>As a compromise, the wait starts short and grows with the duration of the outage, up to a maximum of one to two
 * minutes. If a connection has been refused during the outage, the client uses the maximum right away. A refusal shows
 * that a gateway is restarting or gone, so all of its nodes will reconnect at once, and handshakes will be slow.
 * Thread-safe.
 */
public final class HandshakeTimeout {
    /** The shortest time limit for a TLS handshake, which is Netty's default. */
    static final Duration MIN = Duration.ofSeconds(10);

    /**
     * Each client picks its maximum wait for a silent gateway at random, between this time and twice this time, so that
     * nodes do not all reconnect together.
     */
    static final Duration LOWEST_MAX = Duration.ofMinutes(1);

    private final LongSupplier nanoClock;
    private final Duration max;
    private @Nullable Long firstAttemptAt;
    private boolean wasRefused;

    /** A connection on which the gateway has not responded yet. */
    record Attempt(LongSupplier nanoClock, long startedAt, Duration gracePeriod) {
        boolean hasLasted(Duration time) {
            return nanoClock.getAsLong() - startedAt >= time.toNanos();
        }

        /**
         * Returns whether the client should keep waiting for the gateway to respond on this connection. Normally, the
         * client reconnects after several calls have missed their deadlines. During the grace period it does not,
         * because the gateway may only be overloaded.
         */
        boolean isInGracePeriod() {
            return !hasLasted(gracePeriod);
        }

        Duration timeout() {
            return gracePeriod.compareTo(MIN) > 0 ? gracePeriod : MIN;
        }
    }

    public HandshakeTimeout(LongSupplier nanoClock) {
        this.max = LOWEST_MAX.plusMillis(ThreadLocalRandom.current().nextLong(LOWEST_MAX.toMillis()));
        this.nanoClock = nanoClock;
    }

    synchronized Attempt beginAttempt() {
        long now = nanoClock.getAsLong();
        if (firstAttemptAt == null) {
            firstAttemptAt = now;
        }
        Duration halfOfOutage = Duration.ofNanos(now - firstAttemptAt).dividedBy(2);
        return new Attempt(nanoClock, now, wasRefused || halfOfOutage.compareTo(max) > 0 ? max : halfOfOutage);
    }

    synchronized void recordRefusal() {
        wasRefused = true;
    }

    synchronized void recordResponse() {
        firstAttemptAt = null;
        wasRefused = false;
    }
}
