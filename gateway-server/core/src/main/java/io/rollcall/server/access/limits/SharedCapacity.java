package io.rollcall.server.access.limits;

import io.rollcall.server.base.identity.Tenant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A resource that the namespaces share (I4). Each account has a guaranteed share, and borrows beyond it while there is
 * room. An account claims {@code max(share, stored + max(prepaid, open))}, so it can always open what it has prepaid.
 * Thread-safe.
 *
 * <pre>
 *   | shares | lent to any account: 3/4 | lent only to small accounts: 1/4 | for new shares |
 * </pre>
 *
 * Without the last quarter, a large tenant could take whatever a small one releases while its nodes restart. That
 * quarter is the reserve. All accounts of a team together get no more of it than one small account. Only what the team
 * has taken from the reserve counts, so its small namespaces can still restart beside its large ones.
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

    /** The part of the reserve that each team holds. Guarded by {@code this}, and unused while the reserve is. */
    private final Map<Borrower, Long> reserveLoans = new HashMap<>();

    /** A tenant has a separate loan for each purpose. */
    enum Purpose {
        NODES,
        RECORDS
    }

    private record Borrower(Tenant tenant, Purpose purpose) {}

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
        return pollsUntilQuiet.getAndDecrement() > 0 || claimed() > reserveStart();
    }

    private long reserveEnd() {
        return capacity - capacity / RESERVED_PART;
    }

    private long lendable() {
        return Math.max(0, reserveEnd() - shares.get());
    }

    private long reserveStart() {
        return reserveEnd() - lendable() / 4;
    }

    private long maxSmallLoan() {
        return lendable() / SMALL_PART;
    }

    private boolean tryClaim(long amount, long limit) {
        return claimed.getAndUpdate(before -> before + amount <= limit ? before + amount : before) + amount <= limit;
    }

    /** Returns whether another share would keep the team within its part of the reserve. */
    synchronized boolean hasRoomForShare(Tenant team, long share) {
        return reserveLoanAfter(new Borrower(team, Purpose.NODES), share, claimed() + share) <= maxSmallLoan();
    }

    private synchronized boolean tryBorrowFromReserve(Borrower borrower, long amount) {
        if (reserveLoanAfter(borrower, amount, claimed() + amount) > maxSmallLoan()
                || !tryClaim(amount, reserveEnd())) {
            return false;
        }
        updateReserveLoan(borrower, amount);
        return true;
    }

    /** A release repays the reserve first, and no team can hold more of the reserve than is in use. */
    private long reserveLoanAfter(Borrower borrower, long growth, long claimedAfter) {
        return Math.max(0, Math.min(reserveLoans.getOrDefault(borrower, 0L) + growth, claimedAfter - reserveStart()));
    }

    private synchronized void updateReserveLoan(Borrower borrower, long growth) {
        if (claimed() <= reserveStart()) {
            reserveLoans.clear();
        } else if (borrower.tenant().isTeam()) { // Any other tenant has one account, whose loan is already limited.
            reserveLoans.put(borrower, reserveLoanAfter(borrower, growth, claimed()));
        }
    }

    final class Account {
        private final Supplier<Tenant> tenant;
        private final Purpose purpose;
        private long share;
        private long stored;
        private long prepaid;
        private long open;

        Account(Supplier<Tenant> tenant, Purpose purpose) {
            this.tenant = tenant;
            this.purpose = purpose;
        }

        synchronized void setShare(long amount) {
            long before = claim(0, 0, 0);
            shares.addAndGet(amount - share);
            share = amount;
            charge(claim(0, 0, 0) - before);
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

        /** Returns whether the account could open this much more without the reserve. */
        synchronized boolean hasRoomToOpen(long moreOpen) {
            long growth = claim(0, 0, moreOpen) - claim(0, 0, 0);
            return growth == 0 || claimed() + growth <= reserveStart();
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
                charge(growth);
            }
        }

        private boolean tryBorrow(long amount, long resultingLoan) {
            return tryClaim(amount, reserveStart())
                    || (resultingLoan <= maxSmallLoan() && tryBorrowFromReserve(borrower(), amount));
        }

        private void charge(long growth) {
            long before = claimed.getAndAdd(growth);
            if (Math.max(before, before + growth) > reserveStart()) {
                updateReserveLoan(borrower(), growth);
            }
        }

        private Borrower borrower() {
            return new Borrower(tenant.get(), purpose);
        }

        synchronized boolean holdsOnly(long storedAmount) {
            return share == 0 && stored == storedAmount && prepaid == 0 && open == 0;
        }

        synchronized long claimOn(SharedCapacity resource) {
            return resource == SharedCapacity.this ? claim(0, 0, 0) : 0;
        }

        private long claim(long moreStored, long morePrepaid, long moreOpen) {
            return Math.max(share, stored + moreStored + Math.max(prepaid + morePrepaid, open + moreOpen));
        }
    }
}
