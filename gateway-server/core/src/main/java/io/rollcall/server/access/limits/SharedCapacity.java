package io.rollcall.server.access.limits;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A resource that the namespaces share (I4). Each account has a guaranteed share, and borrows beyond it while there is
 * room. An account claims {@code max(share, stored + max(prepaid, open))}, so it can always open what it has prepaid.
 * Thread-safe.
 */
public final class SharedCapacity {
    /** One part in this many cannot be borrowed, so that tenants cannot prevent the creation of a namespace. */
    private static final int RESERVED_PART = 32;

    private final long capacity;
    private final AtomicLong claimed = new AtomicLong();

    SharedCapacity(long capacity) {
        this.capacity = capacity;
    }

    public long capacity() {
        return capacity;
    }

    /** Returns the sum of the claims, which exceeds the capacity if the gateway has loaded more than it can serve. */
    public long claimed() {
        return claimed.get();
    }

    private boolean tryBorrow(long amount) {
        long limit = capacity - capacity / RESERVED_PART;
        return claimed.getAndUpdate(before -> before + amount <= limit ? before + amount : before) + amount <= limit;
    }

    final class Account {
        private long share;
        private long stored;
        private long prepaid;
        private long open;

        synchronized void setShare(long amount) {
            long before = claim(0, 0, 0);
            share = amount;
            claimed.addAndGet(claim(0, 0, 0) - before);
        }

        /** Returns false, and changes nothing, if the account would have to borrow more than is left. */
        synchronized boolean tryAdd(long moreStored, long morePrepaid, long moreOpen) {
            long growth = claim(moreStored, morePrepaid, moreOpen) - claim(0, 0, 0);
            if (growth > 0 && !tryBorrow(growth)) {
                return false;
            }
            apply(moreStored, morePrepaid, moreOpen, Math.min(growth, 0));
            return true;
        }

        /** Adds amounts that cannot be refused, or releases negative ones. */
        synchronized void add(long moreStored, long morePrepaid, long moreOpen) {
            apply(moreStored, morePrepaid, moreOpen, claim(moreStored, morePrepaid, moreOpen) - claim(0, 0, 0));
        }

        private void apply(long moreStored, long morePrepaid, long moreOpen, long growth) {
            stored += moreStored;
            prepaid += morePrepaid;
            open += moreOpen;
            if (growth != 0) { // Most calls stay within the claim, and need not contend for the shared counter.
                claimed.addAndGet(growth);
            }
        }

        private long claim(long moreStored, long morePrepaid, long moreOpen) {
            return Math.max(share, stored + moreStored + Math.max(prepaid + morePrepaid, open + moreOpen));
        }
    }
}
