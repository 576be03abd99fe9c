package io.rollcall.client.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Chooses a node's session IDs, and remembers the earlier ones under which the gateway may still record this process as
 * a member (B4). Any of them may have become a member without this process knowing, because the reply to a registration
 * or to a ready report can be lost. Thread-safe.
 */
final class Incarnations {
    /** The gateway records only one former member for each node ID, so a few recent sessions are enough. */
    private static final int MAX_EARLIER = 16;

    private final RandomGenerator random;
    private final List<Long> earlier = new ArrayList<>();
    private volatile long current;

    Incarnations(RandomGenerator random) {
        this.random = random;
        this.current = fresh();
    }

    long current() {
        return current;
    }

    /** Replaces the current incarnation with a new one. */
    synchronized void advance() {
        if (earlier.size() == MAX_EARLIER) {
            earlier.removeLast();
        }
        earlier.addFirst(current);
        current = fresh();
    }

    /** Call this once the current session is a member, or has begun in another epoch. It then supersedes the others. */
    synchronized void forgetEarlier() {
        earlier.clear();
    }

    /** Returns the current incarnation, and then the earlier ones from the newest to the oldest. */
    synchronized List<Long> all() {
        List<Long> all = new ArrayList<>(earlier);
        all.addFirst(current);
        return all;
    }

    private long fresh() {
        long fresh = 0;
        while (fresh == 0) {
            fresh = random.nextLong();
        }
        return fresh;
    }
}
