package io.rollcall.server.registry.liveness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.liveness.Lease.RenewResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaseTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT = 10 * SECOND;
    private static final Session NODE_1 = new Session(NodeId.of(1), new Incarnation(11, false));

    private final Lease lease = new Lease(NODE_1, 0, TestSettings.TIMING, ConcurrentHashMap.newKeySet());

    @Test
    void t1_aLease_doesNotExpire_beforeItsLastRenewalPlusTheTimeout() {
        assertThat(lease.renew(5 * SECOND)).isEqualTo(RenewResult.RENEWED);
        assertThat(tryExpire(lease, 15 * SECOND)).isFalse();
        assertThat(tryExpire(lease, 15 * SECOND + 4)).isTrue();
    }

    @Test
    void t2_anExpiredLease_isNeverRenewed() {
        assertThat(tryExpire(lease, 11 * SECOND)).isTrue();
        assertThat(lease.renew(11 * SECOND)).isEqualTo(RenewResult.EXPIRED);
        assertThat(lease.renewAsync(12 * SECOND).join()).isFalse();
        lease.unseal();
        assertThat(lease.renew(12 * SECOND)).isEqualTo(RenewResult.EXPIRED);
        assertThat(lease.hasEnded()).isTrue();
        assertThat(lease.heartbeatAge(12 * SECOND)).isEqualTo(12 * SECOND);
    }

    @Test
    void anOutOfOrderHeartbeat_doesNotMoveTheRenewalTimeBack() {
        lease.renew(8 * SECOND);
        lease.renew(3 * SECOND);
        assertThat(lease.heartbeatAge(9 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void theMonotonicClock_mayBeNegative_andOverflow() {
        long nearOverflow = Long.MAX_VALUE - SECOND;
        Lease overflowing = new Lease(NODE_1, nearOverflow, TestSettings.TIMING, ConcurrentHashMap.newKeySet());
        assertThat(overflowing.renew(nearOverflow + 2 * SECOND)).isEqualTo(RenewResult.RENEWED);
        assertThat(overflowing.heartbeatAge(nearOverflow + 5 * SECOND)).isBetween(3 * SECOND, 3 * SECOND + 4);
        assertThat(tryExpire(overflowing, nearOverflow + 13 * SECOND)).isTrue();
    }

    @Test
    void t1_aSuspicion_isClearedOnlyByAHeartbeat() {
        lease.renew(5 * SECOND);
        assertThat(lease.suspectIf(renewedAt -> renewedAt == 4 * SECOND)).isFalse();
        assertThat(lease.suspectIf(renewedAt -> renewedAt == 5 * SECOND)).isTrue();
        assertThat(lease.wasRenewedSinceSuspected()).isFalse();
        lease.renew(6 * SECOND);
        assertThat(lease.wasRenewedSinceSuspected()).isTrue();
    }

    /**
     * When a gateway becomes a namespace's owner, it extends each lease by moving the lease's last renewal time into
     * the future. A heartbeat that arrives before that time must still make a suspected node active again.
     */
    @Test
    void t1_aSuspicion_isClearedByAHeartbeat_evenOnAnExtendedLease() {
        Lease extended = new Lease(NODE_1, 8 * SECOND, TestSettings.TIMING, ConcurrentHashMap.newKeySet());
        extended.setSuspected(true);
        assertThat(extended.wasRenewedSinceSuspected()).isFalse();
        extended.renew(2 * SECOND);
        assertThat(extended.wasRenewedSinceSuspected()).isTrue();
        assertThat(extended.isSuspected())
                .as("still suspected until the recovery is committed")
                .isTrue();
        assertThat(tryExpire(extended, 18 * SECOND))
                .as("the heartbeat does not shorten the extended lease")
                .isFalse();
    }

    /**
     * After a gateway restart, a suspected node gets a new lease. Creating that lease must not count as a heartbeat,
     * which would clear the suspicion.
     */
    @Test
    void t1_aNewLease_doesNotCountAsAHeartbeat() {
        assertThat(new Lease(NODE_1, 5 * SECOND + 1, TestSettings.TIMING, ConcurrentHashMap.newKeySet())
                        .wasRenewedSinceSuspected())
                .isFalse();
    }

    @Test
    void aBrokenStream_isClearedByARenewal() {
        lease.renew(5 * SECOND);
        lease.recordBrokenStream(5 * SECOND, 7 * SECOND, false);
        assertThat(lease.brokenStream()).isEqualTo(new Lease.BrokenStream(5 * SECOND, 7 * SECOND, false));
        lease.renew(8 * SECOND);
        assertThat(lease.brokenStream()).isNull();
    }

    /**
     * A client that lost its connection often reconnects before the gateway notices that the old connection has closed.
     */
    @Test
    void aStreamThatBreaks_afterARenewalOnAnotherStream_isIgnored() {
        lease.renew(5 * SECOND);
        lease.renew(6 * SECOND);
        lease.recordBrokenStream(5 * SECOND, 7 * SECOND, false);
        assertThat(lease.brokenStream()).isNull();
    }

    @Test
    void theBrokenStreamWithTheLatestHeartbeat_isKept_regardlessOfOrder() {
        lease.renew(5 * SECOND);
        lease.renew(6 * SECOND);
        lease.recordBrokenStream(6 * SECOND, 7 * SECOND, false);
        lease.recordBrokenStream(5 * SECOND, 8 * SECOND, false);
        assertThat(lease.brokenStream()).isEqualTo(new Lease.BrokenStream(6 * SECOND, 7 * SECOND, false));
    }

    @Test
    void d2_anUnsealedLease_resumesFromTheLatestWaitingHeartbeat() {
        assertThat(lease.sealIf(_ -> true)).isTrue();
        assertThat(lease.renew(11 * SECOND)).isEqualTo(RenewResult.PENDING);
        CompletableFuture<Boolean> first = lease.renewAsync(12 * SECOND);
        CompletableFuture<Boolean> second = lease.renewAsync(11 * SECOND);
        assertThat(first).isNotDone();
        assertThat(lease.heartbeatAge(12 * SECOND))
                .as("waiting heartbeats have not renewed the lease yet")
                .isEqualTo(12 * SECOND);
        lease.unseal();
        assertThat(first.join()).isTrue();
        assertThat(second.join()).isTrue();
        assertThat(lease.isRunning()).isTrue();
        assertThat(lease.heartbeatAge(12 * SECOND)).isZero();
        lease.unseal();
        assertThat(lease.renewAsync(13 * SECOND).join()).isTrue();
    }

    @Test
    void d2_anUnsealedLeaseWithoutWaiters_resumesFromItsLastRenewal() {
        lease.renew(5 * SECOND);
        assertThat(lease.sealIf(_ -> true)).isTrue();
        lease.unseal();
        assertThat(lease.isRunning()).isTrue();
        assertThat(lease.lastRenewal()).isEqualTo(5 * SECOND);
    }

    @Test
    void t2_aSealedLeaseThatExpires_notifiesItsWaitersOnce() {
        assertThat(lease.isRunning()).isTrue();
        assertThat(lease.sealIf(_ -> true)).isTrue();
        assertThat(lease.isRunning()).isFalse();
        assertThat(lease.sealIf(_ -> true)).as("the lease is already sealed").isFalse();
        CompletableFuture<Boolean> waiting = lease.renewAsync(11 * SECOND);
        lease.end(12 * SECOND);
        lease.unseal();
        assertThat(waiting.join()).isFalse();
        assertThat(lease.hasEnded()).isTrue();
        assertThat(lease.isSealed()).isFalse();
        assertThat(lease.isRunning()).isFalse();
        assertThat(lease.endedAt()).isEqualTo(12 * SECOND);
    }

    /**
     * If the commit of an expiry hangs on a slow disk, a client may keep timing out and sending new heartbeats. Only a
     * limited number of these heartbeats may wait for the commit.
     */
    @Test
    void waitingHeartbeats_areBounded_andTheOldestIsRefused() {
        lease.sealIf(_ -> true);
        CompletableFuture<Boolean> oldest = lease.renewAsync(1);
        List<CompletableFuture<Boolean>> rest = new ArrayList<>();
        for (int i = 0; i < Lease.MAX_WAITERS; i++) {
            rest.add(lease.renewAsync(2));
        }
        assertThatThrownBy(oldest::join)
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("send the heartbeat again");
        assertThat(rest).noneMatch(CompletableFuture::isDone);
        lease.unseal();
        assertThat(rest).allMatch(CompletableFuture::join);
    }

    private static boolean tryExpire(Lease lease, long now) {
        boolean isSealed = lease.sealIf(renewedAt -> now - renewedAt > TIMEOUT);
        if (isSealed) {
            lease.end(now);
        }
        return isSealed;
    }
}
