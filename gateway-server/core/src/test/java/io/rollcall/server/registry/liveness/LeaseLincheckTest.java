package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that concurrent operations on one lease are linearizable with respect to {@link SequentialLease} (T2, D2).
 * The operations are those that heartbeat handlers, the {@link LeaseSweeper} and the registry's writer thread perform.
 * Lincheck enumerates the thread interleavings of short scenarios.
 */
@Tag("lincheck")
@Param(name = "late", gen = IntGen.class, conf = "0:9")
@Param(name = "now", gen = IntGen.class, conf = "0:9")
public class LeaseLincheckTest {
    private static final int TIMEOUT = 4;

    private final Lease lease = new Lease(
            new Session(NodeId.of(1), new Incarnation(11, false)),
            0,
            TestSettings.TIMING,
            ConcurrentHashMap.newKeySet());
    private final Queue<CompletableFuture<Boolean>> pendingRenewals = new ConcurrentLinkedQueue<>();

    @Operation
    public String renew(@Param(name = "late") int time) {
        return lease.renew(nanos(time)).name();
    }

    @Operation
    public void renewAsync(@Param(name = "late") int time) {
        pendingRenewals.add(lease.renewAsync(nanos(time)));
    }

    @Operation
    public boolean sealIfOverdue(@Param(name = "now") int time) {
        return lease.sealIf(renewedAt -> nanos(time) - renewedAt > nanos(TIMEOUT));
    }

    @Operation
    public void unseal() {
        lease.unseal();
    }

    @Operation
    public void end(@Param(name = "now") int time) {
        lease.end(nanos(time));
    }

    @Operation
    public long lastRenewal() {
        return lease.lastRenewal();
    }

    /**
     * Checks, after all operations have finished, that no heartbeat is left waiting for its result. A heartbeat may
     * wait only while the lease is sealed, that is, while the lease's expiry is being committed.
     */
    @Validate
    public void validateNoStrandedWaiters() {
        for (CompletableFuture<Boolean> renewal : pendingRenewals) {
            if (!renewal.isDone() && !lease.isSealed()) {
                throw new IllegalStateException("a heartbeat is still waiting although the lease is not sealed");
            }
        }
    }

    /** Converts test ticks to nanoseconds. One tick is 4 ns, the resolution of the lease's timestamps. */
    private static long nanos(int time) {
        return 4L * time;
    }

    @Test
    void t2_d2_aRaceBetweenRenewalAndExpiry_hasOneWinner_andWaitersGetTheOutcome() {
        new ModelCheckingOptions()
                .sequentialSpecification(SequentialLease.class)
                .threads(3)
                .actorsPerThread(2)
                .actorsBefore(1)
                .actorsAfter(2)
                .iterations(25)
                .invocationsPerIteration(500)
                .check(LeaseLincheckTest.class);
    }

    /** The sweeper spares a restored lease only while its flag is set, and afterward relies on the renewal time. */
    @Test
    void t4_theFirstHeartbeatOfARestoredLease_neverExposesTheOldRenewalTime() {
        Lincheck.runConcurrentTest(50, () -> {
            Lease restored = new Lease(lease.session(), 0, TestSettings.TIMING, ConcurrentHashMap.newKeySet());
            restored.markReconnecting(0);
            new Thread(() -> restored.renew(nanos(9))).start();
            if (!restored.awaitsFirstHeartbeat() && restored.lastRenewal() == 0) {
                throw new AssertionError("the lease is unprotected, but has not been renewed");
            }
        });
    }

    /** The sequential specification of a lease. */
    public static class SequentialLease {
        private int lastRenewal;
        private int latestWaiting;
        private boolean isSealed;
        private boolean hasEnded;

        public String renew(int time) {
            if (hasEnded) {
                return Lease.RenewResult.EXPIRED.name();
            }
            if (isSealed) {
                return Lease.RenewResult.PENDING.name();
            }
            lastRenewal = Math.max(lastRenewal, time);
            return Lease.RenewResult.RENEWED.name();
        }

        public void renewAsync(int time) {
            if (renew(time).equals(Lease.RenewResult.PENDING.name())) {
                latestWaiting = Math.max(latestWaiting, time);
            }
        }

        public boolean sealIfOverdue(int time) {
            boolean seals = !hasEnded && !isSealed && time - lastRenewal > TIMEOUT;
            isSealed |= seals;
            return seals;
        }

        public void unseal() {
            if (isSealed) {
                lastRenewal = Math.max(lastRenewal, latestWaiting);
            }
            release();
        }

        public void end(int time) {
            hasEnded = true;
            release();
        }

        private void release() {
            isSealed = false;
            latestWaiting = 0;
        }

        public long lastRenewal() {
            return nanos(lastRenewal);
        }
    }
}
