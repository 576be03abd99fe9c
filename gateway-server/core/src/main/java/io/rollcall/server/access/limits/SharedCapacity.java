package io.rollcall.server.access.limits;

import io.rollcall.server.base.identity.Tenant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A resource that the namespaces share (I4). Each namespace draws on it through an account, which has a guaranteed
 * share and can borrow more while there is room. Thread-safe.
 *
 * <p>An account tracks three amounts: what its state occupies ({@code stored}), what its connections and calls use
 * ({@code open}), and what it has set aside for them in advance ({@code prepaid}). Its claim on the capacity is
 * {@code max(share, stored + max(prepaid, open))}, so using a prepaid amount never requires a loan. The capacity is
 * divided as follows:
 *
 * <pre>
 *   | shares | lent to any account: 3/4 | lent only to small accounts: 1/4 | for new shares |
 * </pre>
 *
 * The quarter that only small accounts can borrow is called the reserve. A small tenant releases capacity while its
 * nodes restart. Without the reserve, a large tenant could take that capacity, and the nodes could not return.
 *
 * <p>All accounts of a team together may take no more from the reserve than one small account may. The team's other
 * loans do not count toward this limit, so its small namespaces can still restart even if it also has large ones.
 */
public final class SharedCapacity {
    /**
     * The divisor for the part of the capacity that is never lent. That part is kept for the shares of new namespaces,
     * so that existing tenants cannot prevent their creation.
     */
    private static final int RESERVED_PART = 32;

    /**
     * An account is small while it has borrowed at most 1/64 of the lendable capacity. The reserve, which is a quarter
     * of that capacity, therefore suffices for 16 small accounts.
     */
    private static final int SMALL_PART = 64;

    private static final int QUIET_POLLS = 60; // This outlasts the retry delay of refused clients.

    private final long capacity;
    private final AtomicLong shares = new AtomicLong();
    private final AtomicLong pollsUntilQuiet = new AtomicLong();
    private final AtomicLong claimed = new AtomicLong();

    /**
     * The amount that each team has borrowed from the reserve. Empty while nobody uses the reserve. Guarded by
     * {@code this}.
     */
    private final Map<Borrower, Long> reserveLoans = new HashMap<>();

    /** What an account is used for. A team's loans from the reserve are limited separately for each purpose. */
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

    /**
     * Returns whether the resource is exhausted: either only the reserve is left, or an account was refused within the
     * last {@link #QUIET_POLLS} calls of this method.
     */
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

    /**
     * Returns what the borrower would hold of the reserve after its claim has changed by {@code growth}. Capacity that
     * the borrower releases repays its loan from the reserve first. The result never exceeds the part of the reserve
     * that is in use.
     */
    private long reserveLoanAfter(Borrower borrower, long growth, long claimedAfter) {
        return Math.max(0, Math.min(reserveLoans.getOrDefault(borrower, 0L) + growth, claimedAfter - reserveStart()));
    }

    private synchronized void updateReserveLoan(Borrower borrower, long growth) {
        if (claimed() <= reserveStart()) {
            reserveLoans.clear();
        } else if (borrower.tenant().isTeam()) {
            // Only teams are tracked. Any other tenant has one account per purpose, whose loan tryBorrow() already
            // limits.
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

        /**
         * Returns whether the account's {@code open} amount could grow by this much without borrowing from the reserve.
         */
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
            if (growth != 0) {
                // Most calls fit within what the account has already claimed. Skipping them avoids contention on the
                // counter that all accounts share.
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
