package io.rollcall.client.internal.connection;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The IP addresses of one target's host name. gRPC skips an address that refuses connections, but waits for an address
 * that does not respond. After a timeout, the client therefore tries the addresses individually. Lookups run in the
 * background, because a DNS lookup has no deadline. Thread-safe.
 */
final class HostAddresses {
    private final Supplier<List<Target>> resolver;
    private final Executor executor;
    private final AtomicBoolean isLookingUp = new AtomicBoolean();
    private final CountDownLatch firstLookup = new CountDownLatch(1);
    private volatile List<Target> addresses = List.of();

    HostAddresses(Supplier<List<Target>> resolver, Executor executor) {
        this.resolver = resolver;
        this.executor = executor;
    }

    /** Starts a lookup, unless a lookup is in progress. */
    void refresh() {
        if (!isLookingUp.compareAndSet(false, true)) {
            return;
        }
        try {
            executor.execute(this::lookUp);
        } catch (OutOfMemoryError cannotCreateThread) {
            finishLookup(); // Calls still work through the host name, and the next failure repeats the lookup.
        }
    }

    private void lookUp() {
        try {
            addresses = resolver.get();
        } finally {
            finishLookup();
        }
    }

    private void finishLookup() {
        isLookingUp.set(false);
        firstLookup.countDown();
    }

    /**
     * Waits until the first DNS lookup has completed. After one such wait has timed out, this method always returns
     * immediately.
     */
    void awaitFirstLookup(Duration timeout) {
        try {
            if (firstLookup.getCount() > 0 && !firstLookup.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                firstLookup.countDown();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the addresses from the latest lookup if there are several, and otherwise an empty list. */
    List<Target> alternatives() {
        List<Target> latest = addresses;
        return latest.size() > 1 ? latest : List.of();
    }
}
