package io.rollcall.server.access.limits;

import io.rollcall.server.base.identity.Tenant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A resource that the namespaces share: the gateway's memory or its connections. Each namespace uses it through an
 * account. The account has a guaranteed minimum, called its share, and can borrow more while there is room. One
 * namespace therefore cannot starve the others (I4). Thread-safe.
 *
 * <p>An account tracks three amounts: what the namespace's data occupies ({@code stored}), what its connections and
 * calls use ({@code open}), and what was set aside in advance for those connections and calls ({@code prepaid}). The
 * capacity that the account occupies is called its claim, and is {@code max(share, stored + max(prepaid, open))}. A
 * namespace can therefore open connections up to the prepaid amount without borrowing more.
 *
 * <p>A small part of the capacity is kept for the shares of namespaces that do not exist yet. The capacity that is
 * neither in that part nor in an existing share is lendable. Any account may borrow from the first three quarters of
 * the lendable capacity. The last quarter is called the reserve, and is lent only to small accounts, which are those
 * that have borrowed little. The reserve protects a small tenant whose nodes restart, and so release their capacity for
 * a moment. Without the reserve, a large tenant could borrow all of that capacity, and the nodes could not register
 * again.
 *
 * <p>A team could drain the reserve with many small namespaces, so all of its accounts together may take no more from
 * the reserve than one small account may. What the team has borrowed outside the reserve does not count toward this
 * limit, so its small namespaces can still restart even if it also has large ones.
 */
public final class SharedCapacity {
    /**
     * 1/32 of the capacity is never lent. It is kept for the guaranteed shares of new namespaces, so that a namespace
     * can be created even if the existing tenants have borrowed all that they can.
     */
    private static final int RESERVED_PART = 32;

    /**
     * An account is small while it has borrowed at most 1/64 of the lendable capacity. A quarter of that capacity is
     * lent only to small accounts, which is therefore enough for 16 of them.
     */
    private static final int SMALL_PART = 64;

    // After a refusal, the resource is reported as exhausted for this many calls of pollExhausted(), which runs once a
    // second. That is longer than refused clients wait to retry, so the alarm stays active between their retries.
    private static final int QUIET_POLLS = 60;

    private final long capacity;
    private final AtomicLong shares = new AtomicLong();
    private final AtomicLong pollsUntilQuiet = new AtomicLong();
    private final AtomicLong claimed = new AtomicLong();

    /**
     * The amount that each team has borrowed from the reserve, which is the part of the capacity that is lent only to
     * small accounts. Empty while nobody uses the reserve. Guarded by {@code this}.
     */
    private final Map<Borrower, Long> reserveLoans = new HashMap<>();

    /**
     * What an account pays for: a namespace's nodes and their connections, or its stored records. A team's loans from
     * the reserve are limited separately for each of the two.
     */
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

    /**
     * Returns the capacity that all accounts together occupy. It can exceed {@link #capacity()}, because data that is
     * already stored is charged even if there is no room for it.
     */
    public long claimed() {
        return claimed.get();
    }

    /**
     * Returns whether the resource is exhausted: either only the reserve for small accounts is left, or an account was
     * refused within the last {@link #QUIET_POLLS} calls of this method.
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

    /**
     * Returns whether there is room to give a team one more namespace, whose guaranteed minimum is {@code share}. When
     * the resource is nearly used up, the new share counts as a loan from the reserve, which is kept for small tenants.
     * The result is false if the team would then have borrowed more from the reserve than one small account may.
     */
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
     * Returns how much the borrower would owe to the reserve if its use of the resource changed by {@code growth}. When
     * a borrower releases capacity (a negative growth), it repays the reserve first, and its other loans afterward. A
     * borrower never owes more than the amount of the reserve that is in use.
     *
     * @param claimedAfter the capacity that all accounts together would occupy after the change
     */
    private long reserveLoanAfter(Borrower borrower, long growth, long claimedAfter) {
        return Math.max(0, Math.min(reserveLoans.getOrDefault(borrower, 0L) + growth, claimedAfter - reserveStart()));
    }

    private synchronized void updateReserveLoan(Borrower borrower, long growth) {
        if (claimed() <= reserveStart()) {
            reserveLoans.clear();
        } else if (borrower.tenant().isTeam()) {
            // Only a team's loans need to be added up, because a team has many accounts. Any other tenant has one
            // account per purpose, and tryBorrow() already limits the loan of a single account.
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

        /**
         * Adds the amounts to the account if there is room. Returns false, and changes nothing, if the account would
         * have to borrow more than is available to it.
         */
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

        /** Adds the amounts to the account without checking for room. Negative amounts release capacity. */
        synchronized void add(long moreStored, long morePrepaid, long moreOpen) {
            apply(moreStored, morePrepaid, moreOpen, claim(moreStored, morePrepaid, moreOpen) - claim(0, 0, 0));
        }

        private void apply(long moreStored, long morePrepaid, long moreOpen, long growth) {
            stored += moreStored;
            prepaid += morePrepaid;
            open += moreOpen;
            if (growth != 0) {
                // Most gRPC calls fit within the account's share or its prepaid amount, so the growth is zero. Skipping
                // charge() for them avoids contention on the counter that all accounts share.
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
