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
 * <p>The first three quarters are called the common pool. A team chooses how many namespaces it has, so all of its
 * accounts together may borrow at most half of that pool. A team that holds more, as after it has adopted namespaces,
 * keeps what it holds.
 *
 * <p>When the common pool or a team's half of it is used up, the team's small accounts borrow from the reserve, so they
 * can still restart even if the team also has large ones. A team could drain the reserve with many small namespaces, so
 * all of its accounts together may take no more from the reserve than one small account may.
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
    private final AtomicLong pollsUntilQuiet = new AtomicLong();

    // The fields below are guarded by this.
    private long shares;
    private long claimed;

    /** The amount that each team's accounts have borrowed beyond their shares, including loans from the reserve. */
    private final Map<Tenant, Long> teamLoans = new HashMap<>();

    /**
     * The amount that each team has borrowed from the reserve, which is the part of the capacity that is lent only to
     * small accounts. Empty while nobody uses the reserve.
     */
    private final Map<Borrower, Long> reserveLoans = new HashMap<>();

    /**
     * What an account pays for: a namespace's nodes and their connections, or its stored records. A team's loans from
     * the reserve are limited separately for each of the two. A large CRL therefore does not keep a namespace from
     * using the reserve to restart its nodes.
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
    public synchronized long claimed() {
        return claimed;
    }

    /**
     * Returns whether the resource is exhausted: either only the reserve for small accounts is left, or an account was
     * refused within the last {@link #QUIET_POLLS} calls of this method.
     */
    synchronized boolean pollExhausted() {
        return pollsUntilQuiet.getAndDecrement() > 0 || claimed() > reserveStart();
    }

    private long reserveEnd() {
        return capacity - capacity / RESERVED_PART;
    }

    private long lendable() {
        return Math.max(0, reserveEnd() - shares);
    }

    private long reserveStart() {
        return reserveEnd() - lendable() / 4;
    }

    private long maxSmallLoan() {
        return lendable() / SMALL_PART;
    }

    private long maxTeamLoan() {
        return (reserveStart() - shares) / 2;
    }

    /**
     * Returns whether there is room to give a team one more namespace, whose guaranteed minimum is {@code share}. When
     * the resource is nearly used up, the new share counts as a loan from the reserve, which is kept for small tenants.
     * The result is false if the team would then have borrowed more from the reserve than one small account may.
     */
    synchronized boolean hasRoomForShare(Tenant team, long share) {
        long owed = reserveLoans.getOrDefault(new Borrower(team, Purpose.NODES), 0L);
        long fromReserve = Math.min(share, claimed + share - reserveStart());
        return fromReserve <= 0 || owed + fromReserve <= maxSmallLoan();
    }

    /**
     * Returns by how much the common pool, or a team's half of it, would be exceeded if the tenant borrowed
     * {@code amount} more. The result is zero or negative if the amount fits.
     */
    private synchronized long shortfall(Tenant tenant, long amount) {
        long ofPool = claimed + amount - reserveStart();
        return tenant.isTeam() ? Math.max(ofPool, teamLoans.getOrDefault(tenant, 0L) + amount - maxTeamLoan()) : ofPool;
    }

    /** @param resultingLoan how much the borrowing account would then hold beyond its share */
    private boolean mayBorrow(Borrower borrower, long amount, long resultingLoan) {
        return shortfall(borrower.tenant(), amount) <= 0
                || (resultingLoan <= maxSmallLoan()
                        && reserveLoanAfter(borrower, amount) <= maxSmallLoan()
                        && claimed + amount <= reserveEnd());
    }

    /**
     * Returns how much the borrower would owe to the reserve if its use of the resource changed by {@code growth}. When
     * a borrower releases capacity (a negative growth), it repays the reserve first, and its other loans afterward. A
     * borrower never owes more than the common pool lacks.
     */
    private long reserveLoanAfter(Borrower borrower, long growth) {
        long owed = reserveLoans.getOrDefault(borrower, 0L) + growth;
        return Math.max(0, Math.min(owed, shortfall(borrower.tenant(), growth)));
    }

    private void addTeamLoan(Tenant tenant, long amount) {
        // Only a team's loans need to be added up, because a team has many accounts. Any other tenant has one account
        // per purpose.
        if (tenant.isTeam()) {
            teamLoans.merge(tenant, amount, Long::sum);
            teamLoans.remove(tenant, 0L);
        }
    }

    final class Account {
        private final Supplier<Tenant> tenant;
        private final Purpose purpose;
        private long share;
        private long stored;
        private long prepaid;
        private long open;

        /** The tenant in whose entry of {@link #teamLoans} this account's loan is included. */
        private Tenant charged;

        Account(Supplier<Tenant> tenant, Purpose purpose) {
            this.tenant = tenant;
            this.purpose = purpose;
            charged = tenant.get();
        }

        synchronized void setShare(long amount) {
            synchronized (SharedCapacity.this) {
                long before = claim(0, 0, 0);
                long shareGrowth = amount - share;
                updateTenant();
                shares += shareGrowth;
                share = amount;
                long growth = claim(0, 0, 0) - before;
                charge(growth, growth - shareGrowth);
            }
        }

        /** Transfers the account's loan to its current tenant, which changes when a team adopts the namespace. */
        synchronized void updateTenant() {
            Tenant current = tenant.get();
            if (!current.equals(charged)) {
                synchronized (SharedCapacity.this) {
                    addTeamLoan(charged, -loan());
                    addTeamLoan(current, loan());
                }
                charged = current;
            }
        }

        /**
         * Adds the amounts to the account if there is room. Returns false, and changes nothing, if the account would
         * have to borrow more than is available to it.
         */
        synchronized boolean tryAdd(long moreStored, long morePrepaid, long moreOpen) {
            return add(moreStored, morePrepaid, moreOpen, true);
        }

        synchronized boolean hasRoom(long moreStored) {
            return tryAdd(moreStored, 0, 0) && tryAdd(-moreStored, 0, 0);
        }

        /**
         * Returns whether the account's {@code open} amount could grow by this much without borrowing from the reserve.
         */
        synchronized boolean hasRoomToOpen(long moreOpen) {
            long growth = claim(0, 0, moreOpen) - claim(0, 0, 0);
            return growth == 0 || shortfall(tenant.get(), growth) <= 0;
        }

        /** Adds the amounts to the account without checking for room. Negative amounts release capacity. */
        synchronized void add(long moreStored, long morePrepaid, long moreOpen) {
            add(moreStored, morePrepaid, moreOpen, false);
        }

        private boolean add(long moreStored, long morePrepaid, long moreOpen, boolean needsRoom) {
            long growth = claim(moreStored, morePrepaid, moreOpen) - claim(0, 0, 0);
            // Most gRPC calls fit within the account's share or its prepaid amount, so the growth is zero. They do not
            // take the lock that all accounts share.
            if (growth != 0) {
                synchronized (SharedCapacity.this) {
                    updateTenant();
                    if (needsRoom
                            && growth > 0
                            && !mayBorrow(new Borrower(charged, purpose), growth, loan() + growth)) {
                        pollsUntilQuiet.set(QUIET_POLLS);
                        return false;
                    }
                    charge(growth, growth);
                }
            }
            stored += moreStored;
            prepaid += morePrepaid;
            open += moreOpen;
            return true;
        }

        /** The caller must hold the lock of the {@link SharedCapacity}. */
        private void charge(long claimGrowth, long loanGrowth) {
            claimed += claimGrowth;
            addTeamLoan(charged, loanGrowth);
            if (charged.isTeam()) {
                Borrower borrower = new Borrower(charged, purpose);
                reserveLoans.merge(borrower, claimGrowth, Long::sum);
                reserveLoans.put(borrower, reserveLoanAfter(borrower, 0));
            }
            reserveLoans.keySet().removeIf(borrower -> reserveLoanAfter(borrower, 0) == 0);
        }

        private long loan() {
            return claim(0, 0, 0) - share;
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
