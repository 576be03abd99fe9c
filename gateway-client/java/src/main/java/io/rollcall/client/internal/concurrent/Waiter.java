package io.rollcall.client.internal.concurrent;

import io.rollcall.client.ClusterMember;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a {@link ClusterMember}'s callers wait for a result, and logs regularly what they are waiting for. No lock is
 * held while a result is computed, so {@link #wakeUp} never delays a heartbeat. Thread-safe.
 */
public final class Waiter {
    private static final Logger log = LoggerFactory.getLogger(ClusterMember.class);
    private static final Duration FIRST_LOG = Duration.ofSeconds(10);

    private final int nodeId;

    /** The number of calls to {@link #wakeUp}. Guarded by {@code this}. */
    private long wakeUps;

    public Waiter(int nodeId) {
        this.nodeId = nodeId;
    }

    /** Makes waiting threads compute their result again. */
    public synchronized void wakeUp() {
        wakeUps++;
        notifyAll();
    }

    private synchronized long wakeUps() {
        return wakeUps;
    }

    /** @param missing completes the sentence "The node is waiting for" */
    public <T> T await(Duration timeout, Supplier<Optional<T>> result, Supplier<String> missing)
            throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        Duration nextLog = FIRST_LOG;
        while (true) {
            long seen = wakeUps();
            Optional<T> found = result.get();
            if (found.isPresent()) {
                return found.get();
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(timeout) >= 0) {
                throw new TimeoutException("node " + nodeId + " is still waiting for " + missing.get());
            }
            if (waited.compareTo(nextLog) >= 0) {
                log.info("Node {} is waiting for {}", nodeId, missing.get());
                nextLog = waited.multipliedBy(2);
            }
            awaitWakeUp(seen, (timeout.compareTo(nextLog) < 0 ? timeout : nextLog).minus(waited));
        }
    }

    private synchronized void awaitWakeUp(long seen, Duration timeout) throws InterruptedException {
        if (wakeUps == seen) {
            TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
        }
    }
}
