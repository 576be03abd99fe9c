package io.rollcall.client.internal.concurrent;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the blocking methods of a member or a watch. It blocks the calling thread until a result is available, and
 * regularly logs what that thread is waiting for. No lock is held while the result is computed, so a thread that sends
 * heartbeats can call {@link #wakeUp} without being delayed. Thread-safe.
 */
public final class Waiter {
    private static final Logger log = LoggerFactory.getLogger(Waiter.class);
    private static final Duration FIRST_LOG = Duration.ofSeconds(10);

    private final String subject;

    /** The number of calls to {@link #wakeUp}. Guarded by {@code this}. */
    private long wakeUps;

    /** Creates a waiter whose messages name {@code subject}, such as "node 7", as the one that is waiting. */
    public Waiter(String subject) {
        this.subject = subject;
    }

    /** Makes waiting threads compute their result again. */
    public synchronized void wakeUp() {
        wakeUps++;
        notifyAll();
    }

    private synchronized long wakeUps() {
        return wakeUps;
    }

    /**
     * Waits until {@code result} returns a value, and evaluates it again after each {@link #wakeUp}.
     *
     * @param missing describes what the caller waits for, as the end of the sentence "The node is waiting for"
     */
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
                throw new TimeoutException(subject + " is still waiting for " + missing.get());
            }
            if (waited.compareTo(nextLog) >= 0) {
                log.info(
                        "{} is waiting for {}",
                        Character.toUpperCase(subject.charAt(0)) + subject.substring(1),
                        missing.get());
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
