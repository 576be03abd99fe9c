package io.rollcall.server.access.limits;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A resource that the namespaces share (I4). Each account has a guaranteed share, and borrows beyond it while there is
 * room. An account claims {@code max(share, stored + max(prepaid, open))}, so it can always open what it has prepaid.
 * Thread-safe.
 *
 * <pre>
 *   | shares | lent to any account: 3/4 | lent only to small accounts: 1/4 | for new shares |
 * </pre>
 *
 * Without the last quarter, a large tenant could take whatever a small one releases while its nodes restart.
 */
public final class SharedCapacity {
    /** One part in this many cannot be borrowed, so that tenants cannot prevent the creation of a namespace. */
    private static final int RESERVED_PART = 32;

    /** An account is small while its loan is at most one part in this many, so the last quarter suffices for 16. */
    private static final int SMALL_PART = 64;

    private static final int QUIET_POLLS = 60; // This outlasts the retry delay of refused clients.

    private final long capacity;
    private final AtomicLong shares = new AtomicLong();
    private final AtomicLong pollsUntilQuiet = new AtomicLong();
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

    /** Returns whether large accounts cannot borrow, or an account was refused within the last polls. */
    boolean pollExhausted() {
        return pollsUntilQuiet.getAndDecrement() > 0 || claimed() > limitFor(capacity);
    }

    /** Returns the sum of the claims up to which an account with this loan may borrow. */
    private long limitFor(long loan) {
        long limit = capacity - capacity / RESERVED_PART;
        long lendable = Math.max(0, limit - shares.get());
        return loan <= lendable / SMALL_PART ? limit : limit - lendable / 4;
    }

    private boolean tryBorrow(long amount, long resultingLoan) {
        long limit = limitFor(resultingLoan);
        return claimed.getAndUpdate(before -> before + amount <= limit ? before + amount : before) + amount <= limit;
    }

    final class Account {
        private long share;
        private long stored;
        private long prepaid;
        private long open;

        synchronized void setShare(long amount) {
            long before = claim(0, 0, 0);
            shares.addAndGet(amount - share);
            share = amount;
            claimed.addAndGet(claim(0, 0, 0) - before);
        }

        /** Returns false, and changes nothing, if the account would have to borrow more than is left. */
        synchronized boolean tryAdd(long moreStored, long morePrepaid, long moreOpen) {
            long growth = claim(moreStored, morePrepaid, moreOpen) - claim(0, 0, 0);
            if (growth > 0 && !tryBorrow(growth, claim(0, 0, 0) + growth - share)) {
                pollsUntilQuiet.set(QUIET_POLLS);
                return false;
            }
            apply(moreStored, morePrepaid, moreOpen, Math.min(growth, 0));
            return true;
        }

        synchronized boolean hasRoom(long moreStored) {
            return tryAdd(moreStored, 0, 0) && tryAdd(-moreStored, 0, 0);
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

        synchronized long claimOn(SharedCapacity resource) {
            return resource == SharedCapacity.this ? claim(0, 0, 0) : 0;
        }

        private long claim(long moreStored, long morePrepaid, long moreOpen) {
            return Math.max(share, stored + moreStored + Math.max(prepaid + morePrepaid, open + moreOpen));
        }
    }
}
