package io.rollcall.server.registry.liveness;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.Eventually;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.TestOwnership;
import io.rollcall.server.testing.TestTicker;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how sweeps (periodic checks of all leases) move a node from active to suspected, to failed, and finally out of
 * the node list. The tests use a fake clock and a real registry.
 */
class LeaseSweeperTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final LeaseTiming SHORT = new LeaseTiming(1_000, 5_000);
    private static final LeaseTiming LONG = new LeaseTiming(100_000, 600_000);
    private static final NodeId NODE_1 = NodeId.of(1);
    private static final Settings SETTINGS = TestSettings.DEFAULTS
            .with(Setting.HEARTBEAT_INTERVAL, Duration.ofSeconds(10))
            .with(Setting.NODE_TIMEOUT, Duration.ofSeconds(60))
            .with(Setting.FAILED_RETENTION, Duration.ofMinutes(10));

    private final FakeRegistryStore store = new FakeRegistryStore();
    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final AtomicBoolean hasHandshakeBacklog = new AtomicBoolean();
    private final Map<NamespaceName, LeaseTiming> timings = new HashMap<>();
    private List<String> gateways = List.of("owner");
    private Registry registry;
    private LeaseSweeper sweeper;

    @BeforeEach
    void setUp() throws Exception {
        // Freeze the registry's clock, so that the registry does not report a stuck commit when a test blocks the
        // store.
        registry = Registry.open(
                store, new DiscardingAuditSink(), List.of(ALPHA, BETA), List.of(leases), Clock.systemUTC(), () -> 0);
        sweeper = new LeaseSweeper(
                registry,
                leases,
                SETTINGS.leases(namespace -> Optional.ofNullable(timings.get(namespace))),
                ticker,
                Clock.systemUTC());
        // The event loops never catch up, so only the test starts sweeps.
        sweeper.start(CompletableFuture::new, hasHandshakeBacklog::get, () -> gateways);
        Registrations.register(registry.of(ALPHA), 1, 11);
    }

    @AfterEach
    void close() {
        sweeper.close();
        registry.close();
    }

    @Test
    void t1_aNodeThatMissesHeartbeats_isSuspected_untilItRenews() {
        sweepAfter(Duration.ofSeconds(25));
        assertThat(status()).isEqualTo("active");
        sweepAfter(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("suspected");
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        sweepAfter(Duration.ZERO);
        assertThat(status()).isEqualTo("active");
    }

    @Test
    void t2_aNodePastTheTimeout_expires_andMustRegisterAgain() {
        sweepAfter(Duration.ofSeconds(60));
        assertThat(status()).isEqualTo("suspected");
        sweepAfter(Duration.ofMillis(1));
        assertThat(status()).isEqualTo("failed");
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isFalse();
        Registrations.register(registry.of(ALPHA), 1, 12);
        assertThat(status()).isEqualTo("active");
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 12).join()).isTrue();
    }

    @Test
    void t1_aLoweredTiming_keepsTheOldLease_evenIfTheReplyThatAnnouncesItIsLost() {
        timings.put(ALPHA, SHORT);
        sweepAfter(Duration.ofSeconds(10));
        assertThat(heartbeat()).isEqualTo(SHORT);
        registry.of(ALPHA).submit(Registrations.command(1, 11, SHORT)).join();

        sweepAfter(Duration.ofSeconds(25));
        assertThat(status()).isEqualTo("active");
        assertExpiresAfter(25);
    }

    @Test
    void t1_t4_aLoweredTiming_keepsTheOldLease_afterARestartWithABacklog() {
        timings.put(ALPHA, SHORT);
        sweep();
        restart();
        sweepDuringBacklog(Duration.ofMinutes(2));

        assertExpiresAfter(60);
    }

    @Test
    void t2_aLoweredTiming_appliesToARunningSession_afterOneOldTimeout() {
        timings.put(ALPHA, SHORT);
        for (int second = 0; second < 62; second++) {
            sweepAfter(Duration.ofSeconds(1));
            assertThat(status()).isEqualTo("active");
            assertThat(heartbeat()).isEqualTo(SHORT);
        }
        sweepAfter(Duration.ofSeconds(3));
        assertThat(status()).isEqualTo("suspected");
        assertExpiresAfter(2);
    }

    @Test
    void t1_t4_aRaisedTiming_isAnnouncedOnlyOnceStored_andBindsAnOwnerWithOtherSettings() {
        timings.put(ALPHA, LONG);
        store.holdNextCommit();
        sweeper.sweep();
        store.awaitHeldCommit();
        LeaseTiming duringCommit = heartbeat();
        store.releaseHeldCommit();
        assertThat(duringCommit).isEqualTo(TestSettings.TIMING);
        sweep();
        sweep();
        assertThat(heartbeat()).isEqualTo(LONG);

        timings.clear();
        restart();
        pauseGatewayFor(Duration.ofMinutes(10));
        sweep();
        assertExpiresAfter(600);
    }

    @Test
    void t1_aLegacySession_keepsTheGatewayWideTiming() {
        Registrations.remove(registry.of(ALPHA), 1);
        Registrations.register(registry.of(ALPHA), 1, 0);
        timings.put(ALPHA, SHORT);
        for (int i = 0; i < 10; i++) {
            sweepAfter(Duration.ofSeconds(10));
            assertThat(status()).isEqualTo("active");
            assertThat(TestLease.renew(leases, ALPHA, NODE_1, 0).join()).isTrue();
        }
        assertExpiresAfter(60);
    }

    @Test
    void aChangedTiming_isCommittedForOneBatchOfNodesPerSweep() {
        for (int node = 2; node <= 100; node++) {
            Registrations.register(registry.of(ALPHA), node, node);
        }
        long before = registry.of(ALPHA).state().revision();
        timings.put(ALPHA, LONG);

        sweep();
        assertThat(registry.of(ALPHA).state().revision()).isEqualTo(before + NamespaceSweep.MAX_BATCH_SIZE);
        sweepAfter(Duration.ofSeconds(5));
        assertThat(registry.of(ALPHA).state().revision()).isEqualTo(before + 100);
    }

    private LeaseTiming heartbeat() {
        return TestLease.renewer(leases)
                .renew(ALPHA, NODE_1, 11)
                .join()
                .orElseThrow()
                .session()
                .announcedTiming();
    }

    private void assertExpiresAfter(int seconds) {
        sweepAfter(Duration.ofSeconds(seconds));
        assertThat(status()).isEqualTo("suspected");
        sweepAfter(Duration.ofSeconds(2));
        assertThat(status()).isEqualTo("failed");
    }

    @Test
    void aFailedNode_isForgotten_afterTheRetentionPeriod() {
        sweepAfter(Duration.ofSeconds(61));
        sweepAfter(Duration.ofMinutes(10));
        assertThat(status()).isEqualTo("failed");
        sweepAfter(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("gone");
    }

    @Test
    void aNodeThatKeepsRenewing_isNeverSuspected() {
        for (int i = 0; i < 100; i++) {
            sweepAfter(Duration.ofSeconds(20));
            assertThat(status()).isEqualTo("active");
            assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        }
    }

    /** Time during which the gateway could not receive heartbeats does not count against a lease (T4). */
    @Test
    void t4_aGatewayPause_doesNotCountAgainstLeases() {
        sweepAfter(Duration.ofSeconds(20));
        pauseGatewayFor(Duration.ofSeconds(9));
        sweepAfter(Duration.ZERO);
        assertThat(status()).isEqualTo("active");
        sweepAfter(Duration.ofSeconds(38));
        assertThat(status()).isEqualTo("suspected");
        sweepAfter(Duration.ofSeconds(2));
        assertThat(status()).isEqualTo("failed");
    }

    @Test
    void t4_afterALongPause_aTimeoutStartsAgain() {
        sweepAfter(Duration.ofSeconds(20));
        pauseGatewayFor(Duration.ofSeconds(10));
        sweep();

        assertFullTimeoutRemains();
    }

    @Test
    void t4_whetherAPauseIsLong_dependsOnTheHeartbeatInterval() {
        timings.put(BETA, SHORT);
        registry.of(BETA).submit(Registrations.command(1, 11, SHORT)).join();
        sweepAfter(Duration.ofSeconds(2));
        pauseGatewayFor(Duration.ofSeconds(3));
        sweep();

        sweepAfter(Duration.ofSeconds(2));
        sweeper.sweepNow().join();
        assertThat(registry.of(BETA).state().suspected()).isZero();
        assertExpiresAfter(55);
    }

    @Test
    void t4_aShortPause_doesNotCancelTheEffectOfALongOne() {
        sweepAfter(Duration.ofSeconds(20));
        pauseGatewayFor(Duration.ofMinutes(2));
        sweep();
        pauseGatewayFor(Duration.ofSeconds(3));
        sweep();

        assertExpiresAfter(59);
    }

    /** The gateway reads the node's last heartbeat and the end of its stream before the sweeper notices the pause. */
    @Test
    void t4_aStreamThatBreaksAsALongPauseEnds_isNoSignOfACrash() {
        pauseGatewayFor(Duration.ofMinutes(2));
        breakStream();

        sweep();
        assertFullTimeoutRemains();
    }

    /** Otherwise a relaunched task would join the killed members, and nobody would bootstrap the next cluster. */
    @Test
    void t1_aStreamThatBreaksAfterALongPause_countsWhenAnotherNodeJoins() {
        pauseGatewayFor(Duration.ofMinutes(2));
        sweep();
        breakStream();

        assertThat(leases.disconnected(ALPHA)).extracting(Session::node).containsExactly(NODE_1);
    }

    @Test
    void t4_aStreamThatBreaksAfterALongPauseOfAStandby_isNoSignOfACrash() {
        long now = ticker.read();
        leases.find(ALPHA).find(NODE_1, 11).renew(now);
        TestLease.renewer(leases).recordBrokenStream(ALPHA, NODE_1, 11, now, true);

        assertFullTimeoutRemains();
    }

    @Test
    void t4_aBrokenStream_countsAgain_oneBackoffAndOneDeadlineAfterALongPause() {
        pauseGatewayFor(Duration.ofMinutes(2));
        sweep();
        sweepAfter(Duration.ofSeconds(19));
        breakStream();
        sweepAfter(Duration.ofSeconds(3));
        assertThat(status()).isEqualTo("active");

        breakStream();
        sweepAfter(Duration.ofSeconds(3));
        assertThat(status()).isEqualTo("suspected");
    }

    @Test
    void t4_aStreamThatBrokeJustBeforeALongPause_leavesTheNodeTimeToReconnect() {
        breakStream();
        pauseGatewayFor(Duration.ofMinutes(2));
        sweep();

        assertFullTimeoutRemains();
    }

    @Test
    void t1_aShortPause_excusesNoBrokenStream() {
        pauseGatewayFor(Duration.ofSeconds(9));
        breakStream();
        sweep();

        sweepAfter(Duration.ofSeconds(3));
        assertThat(status()).isEqualTo("suspected");
    }

    @Test
    void t1_aSlowStart_excusesNoBrokenStream() {
        pauseGatewayFor(Duration.ofMinutes(2));
        sweeper.start(CompletableFuture::new, hasHandshakeBacklog::get, () -> gateways);
        breakStream();

        sweepAfter(Duration.ofSeconds(3));
        assertThat(status()).isEqualTo("suspected");
    }

    @Test
    void t4_afterALongPause_aTimeoutStartsOnlyWhenTheHandshakeBacklogIsOver() {
        sendHeartbeatsForOverFiveMinutes();
        pauseGatewayFor(Duration.ofMinutes(2));
        breakStream();
        sweepDuringBacklog(Duration.ofMinutes(2));

        assertFullTimeoutRemains();
    }

    @Test
    void t2_aBacklogLongAfterAPause_postponesNoExpiry() {
        pauseGatewayFor(Duration.ofMinutes(2));
        sendHeartbeatsForOverFiveMinutes();

        sweepDuringBacklog(Duration.ofSeconds(61));
        assertThat(status()).isEqualTo("failed");
    }

    @Test
    void t4_repeatedPauses_postponeASuspicionAndAnExpiryByAtMostFiveMinutes() {
        // Each round counts as five seconds, because the first sweep period of a pause counts against the lease.
        for (int seconds = 5; seconds <= 365; seconds += 5) {
            sweepAfter(Duration.ofSeconds(4));
            pauseGatewayFor(Duration.ofMinutes(2));
            sweep();
            assertThat(status())
                    .as("after %d s", seconds)
                    .isEqualTo(seconds <= 325 ? "active" : seconds <= 360 ? "suspected" : "failed");
        }
    }

    @Test
    void t4_aStandbyThatKeepsPausing_postponesASuspicionByAtMostFiveMinutes() {
        for (int seconds = 5; seconds <= 330; seconds += 5) {
            sweepAfter(Duration.ofSeconds(5));
            loseGateway();
            assertThat(status()).as("after %d s", seconds).isEqualTo(seconds <= 325 ? "active" : "suspected");
        }
    }

    private void assertFullTimeoutRemains() {
        sweepAfter(Duration.ofSeconds(25));
        assertThat(status()).isEqualTo("active");
        sweepAfter(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("suspected");
        assertExpiresAfter(34);
    }

    private void sendHeartbeatsForOverFiveMinutes() {
        for (int heartbeat = 0; heartbeat < 16; heartbeat++) {
            sweepAfter(Duration.ofSeconds(20));
            assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        }
    }

    @Test
    void t4_afterARestart_aTimeoutStartsOnlyWhenTheHandshakeBacklogIsOver() {
        restart();
        sweepDuringBacklog(Duration.ofMinutes(2));
        assertThat(status()).isEqualTo("active");
        sweepAfter(Duration.ofSeconds(60));
        assertThat(status()).isEqualTo("suspected");
        sweepAfter(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("failed");
    }

    @Test
    void t2_aHandshakeBacklog_doesNotProtectANodeThatHasReconnected() {
        restart();
        sweepDuringBacklog(Duration.ofSeconds(10));
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        sweepDuringBacklog(Duration.ofSeconds(61));
        assertThat(status()).isEqualTo("failed");
    }

    @Test
    void t2_anEndlessHandshakeBacklog_postponesExpiryOnlyForALimitedTime() {
        restart();
        sweepDuringBacklog(NamespaceSweep.MAX_RECONNECT_TIME.plusSeconds(60));
        assertThat(status()).isEqualTo("suspected");
        sweepDuringBacklog(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("failed");
    }

    /** During the credit of a takeover, a heartbeat does not advance the renewal time, but must still count. */
    @Test
    void t1_t2_duringABacklogAfterATakeover_aHeartbeatClearsTheSuspicion_andEndsTheProtection() {
        sweepAfter(Duration.ofSeconds(30));
        leases.promoted(ALPHA, registry.of(ALPHA).state(), new TestOwnership(Duration.ofSeconds(30)));
        sweepDuringBacklog(Duration.ofSeconds(5));
        assertThat(status()).isEqualTo("suspected");
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        sweepDuringBacklog(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("active");
        sweepDuringBacklog(Duration.ofSeconds(85));
        assertThat(status()).isEqualTo("failed");
    }

    @Test
    void t5_nodesThatHaveNotReconnected_countTowardAMassFailure() {
        for (int node = 2; node <= 40; node++) {
            Registrations.register(registry.of(ALPHA), node, node);
        }
        restart();
        for (int node = 2; node <= 7; node++) {
            assertThat(TestLease.renew(leases, ALPHA, NodeId.of(node), node).join())
                    .isTrue();
        }
        sweepDuringBacklog(Duration.ofSeconds(61));
        assertThat(registry.of(ALPHA).state().failed()).isEqualTo(1);
    }

    @Test
    void theNodeList_isCompleteOnlyOneNodeTimeoutAfterTheHandshakeBacklog() {
        sweepDuringBacklog(Duration.ofMinutes(2));
        sweepAfter(Duration.ofSeconds(60));
        assertThat(sweeper.hasCompleteNodeList(ALPHA)).isFalse();
        sweepAfter(Duration.ofSeconds(1));
        assertThat(sweeper.hasCompleteNodeList(ALPHA)).isTrue();
    }

    @Test
    void theNodeList_staysComplete_duringALaterHandshakeBacklog() {
        sweepAfter(Duration.ofSeconds(61));
        sweepDuringBacklog(Duration.ofSeconds(10));
        assertThat(sweeper.hasCompleteNodeList(ALPHA)).isTrue();
    }

    @Test
    void t4_afterTheLossOfAGateway_aTimeoutStartsOnlyWhenOtherNodesHaveStoppedReturning() {
        Registrations.register(registry.of(ALPHA), 2, 22);
        sweepAfter(Duration.ofSeconds(50));
        loseGateway();

        sweepAfter(Duration.ofSeconds(50));
        assertThat(TestLease.renew(leases, ALPHA, NodeId.of(2), 22).join()).isTrue();
        assertExpiresAfter(60);
    }

    @Test
    void t4_aGatewayThatKeepsCrashing_postponesAnExpiryByAtMostFiveMinutes() {
        for (int crash = 0; crash < 12; crash++) {
            sweepAfter(Duration.ofSeconds(30));
            loseGateway();
        }
        assertExpiresAfter(0);
    }

    @Test
    void t4_aNodeThatLosesItsConnectionDuringTheBacklog_isSuspected_butDoesNotExpire() {
        restart();
        sweepDuringBacklog(Duration.ofSeconds(10));
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        Lease lease = leases.find(ALPHA).find(NODE_1, 11);
        lease.recordBrokenStream(lease.lastRenewal(), ticker.read(), false);

        sweepDuringBacklog(Duration.ofSeconds(5));
        assertThat(status()).isEqualTo("suspected");
        sweepDuringBacklog(Duration.ofMinutes(2));
        assertExpiresAfter(60);
    }

    @Test
    void t4_afterTheLossOfAGateway_theBacklogOfALongTimeOwnerCounts() {
        for (int heartbeat = 0; heartbeat < 20; heartbeat++) {
            sweepAfter(Duration.ofSeconds(20));
            assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        }
        loseGateway();

        sweepDuringBacklog(Duration.ofMinutes(2));
        assertExpiresAfter(60);
    }

    @Test
    void t2_aNewGateway_postponesNoExpiry() {
        sweepAfter(Duration.ofSeconds(50));
        gateways = List.of("owner", "standby");
        assertExpiresAfter(10);
    }

    private void loseGateway() {
        gateways = List.of("owner", "standby");
        sweep();
        gateways = List.of("owner");
        sweep();
    }

    private void restart() {
        leases.promoted(ALPHA, registry.of(ALPHA).state(), leases.find(ALPHA).ownership());
    }

    private void sweepDuringBacklog(Duration time) {
        hasHandshakeBacklog.set(true);
        sweepAfter(time);
        hasHandshakeBacklog.set(false);
    }

    @Test
    void t4_anUnwritableStore_expiresNoLease() {
        sweepAfter(Duration.ofSeconds(20));
        store.setFailing(true);
        assertThatThrownBy(() -> Registrations.register(registry.of(ALPHA), 2, 22))
                .hasMessageContaining("could not be written to the store");
        sweepAfter(Duration.ofMinutes(10));
        assertThat(status()).isEqualTo("active");
        assertThat(leases.find(ALPHA).find(NODE_1, 11).hasEnded()).isFalse();
        store.setFailing(false);
        await().until(() -> registry.storeHealth().isWritable());
        sweep();
        assertFullTimeoutRemains();
    }

    /**
     * A lease expires only once that is committed. Otherwise, a failed commit would give the node {@code not_found}
     * although it cannot register again, and a restarted gateway would acknowledge the same session's heartbeats again.
     */
    @Test
    void d2_t2_anExpiryThatFailsToCommit_keepsTheLease_andPendingHeartbeatsRenewIt() {
        sweepAfter(Duration.ofSeconds(60));
        store.holdNextCommit();
        ticker.advance(Duration.ofSeconds(1));
        sweeper.sweep();
        store.awaitHeldCommit();
        CompletableFuture<Boolean> first = TestLease.renew(leases, ALPHA, NODE_1, 11);
        ticker.advance(Duration.ofMillis(100));
        CompletableFuture<Boolean> second = TestLease.renew(leases, ALPHA, NODE_1, 11);
        assertThat(first).as("the outcome of the expiry is still pending").isNotDone();
        assertThat(leases.find(ALPHA).find(NODE_1, 11).hasEnded()).isFalse();
        store.setFailing(true);
        store.releaseHeldCommit();
        assertThat(first.join()).isTrue();
        assertThat(second.join()).isTrue();
        assertThat(leases.find(ALPHA).find(NODE_1, 11).lastRenewal())
                .as("the time of the second heartbeat")
                .isEqualTo(ticker.read() & ~3);
        assertThat(status()).isEqualTo("suspected");
        store.setFailing(false);
        await().until(() -> registry.storeHealth().isWritable());
        sweepAfter(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("active");
    }

    @Test
    void t2_aHeartbeatDuringTheExpiryCommit_getsNotFound_afterTheCommit() {
        sweepAfter(Duration.ofSeconds(60));
        store.holdNextCommit();
        ticker.advance(Duration.ofSeconds(1));
        sweeper.sweep();
        store.awaitHeldCommit();
        CompletableFuture<Boolean> heartbeat = TestLease.renew(leases, ALPHA, NODE_1, 11);
        assertThat(heartbeat).isNotDone();
        store.releaseHeldCommit();
        assertThat(heartbeat.join()).isFalse();
        assertThat(status()).isEqualTo("failed");
    }

    /**
     * A sweep seals a node's lease (blocks renewals) and queues the lease's expiry, but a removal of the same node is
     * already in the queue. The removal runs first and must end the lease, even though the lease is sealed.
     */
    @Test
    void t2_aSealedLease_whoseNodeIsRemovedFirst_ends() {
        sweepAfter(Duration.ofSeconds(60));
        store.holdNextCommit();
        var other = registry.of(ALPHA).submit(Registrations.command(2, 22));
        store.awaitHeldCommit();
        Lease lease = leases.find(ALPHA).find(NODE_1, 11);
        var removed = registry.of(ALPHA).submit(Registrations.removal(1, 11));
        ticker.advance(Duration.ofSeconds(1));
        sweeper.sweep();
        assertThat(lease.isSealed()).isTrue();
        CompletableFuture<Boolean> heartbeat = TestLease.renew(leases, ALPHA, NODE_1, 11);
        store.releaseHeldCommit();
        other.join();
        removed.join();
        assertThat(heartbeat.join()).isFalse();
        assertThat(lease.hasEnded()).isTrue();
        assertThat(status()).isEqualTo("gone");
    }

    /**
     * Normally, {@link Leases} ends a lease when the expiry is committed. If the gateway stops serving the namespace
     * before the commit completes, the sweeper must end the lease instead, so that a heartbeat waiting for the commit
     * still gets a reply.
     */
    @Test
    void t2_aSealedLease_stillExpires_ifItsNamespaceIsNoLongerServed() {
        sweepAfter(Duration.ofSeconds(60));
        store.holdNextCommit();
        ticker.advance(Duration.ofSeconds(1));
        sweeper.sweep();
        store.awaitHeldCommit();
        CompletableFuture<Boolean> heartbeat = TestLease.renew(leases, ALPHA, NODE_1, 11);
        registry.unserve(ALPHA);
        store.releaseHeldCommit();
        assertThat(heartbeat).succeedsWithin(Eventually.TIMEOUT).isEqualTo(false);
    }

    /**
     * Before expiring a lease, a sweep seals it, which means that the node's heartbeats wait until the expiry has
     * succeeded or failed. If the sweep itself then fails, those heartbeats must not wait forever.
     */
    @Test
    void aLeaseLeftSealed_isUnsealedByTheNextSweep() {
        sweepAfter(Duration.ofSeconds(20));
        Lease lease = leases.find(ALPHA).find(NODE_1, 11);
        assertThat(lease.sealIf(_ -> true)).isTrue();
        CompletableFuture<Boolean> heartbeat = TestLease.renew(leases, ALPHA, NODE_1, 11);
        sweepAfter(Duration.ofSeconds(1));
        assertThat(heartbeat.join()).isTrue();
        assertThat(status()).isEqualTo("active");
    }

    /** One commit with all status changes of a sweep would block other tenants' writes for seconds. */
    @Test
    void p1_manySuspicions_areCommittedInBatches_interleavedWithOtherNamespaces() {
        blockFirstBatchOfSuspicions();
        int before = store.batches().size();
        CompletableFuture<Integer> suspectedBefore = registry.of(BETA)
                .submit(Registrations.command(1, 1))
                .thenApply(_ -> registry.of(ALPHA).state().suspected());
        store.releaseHeldCommit();
        assertThat(suspectedBefore.join()).isLessThanOrEqualTo(2 * NamespaceSweep.MAX_BATCH_SIZE);
        await().untilAsserted(
                        () -> assertThat(registry.of(ALPHA).state().suspected()).isEqualTo(300));
        assertThat(store.batches().subList(before, store.batches().size()))
                .flatExtracting(batch -> batch)
                .allSatisfy(changes -> assertThat(changes.entries()).hasSizeLessThanOrEqualTo(64));
    }

    @Test
    void t1_nodesThatRenewBeforeTheirBatchIsSubmitted_areNotSuspected() {
        blockFirstBatchOfSuspicions();
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        for (int node = 2; node <= 300; node++) {
            assertThat(TestLease.renew(leases, ALPHA, NodeId.of(node), node).join())
                    .isTrue();
        }
        store.releaseHeldCommit();
        await().until(() -> registry.of(ALPHA).state().suspected() == NamespaceSweep.MAX_BATCH_SIZE);
        // A sweep does nothing while batches of the previous sweep are still being committed, so wait for them.
        sweeper.sweepNow().join();
        sweepAfter(Duration.ofSeconds(1));
        await().until(() -> registry.of(ALPHA).state().suspected() == 0);
        assertThat(store.batches().stream()
                        .flatMap(List::stream)
                        .flatMap(changes -> changes.entries().stream())
                        .filter(entry -> entry.change() instanceof Change.NodeChanged changed
                                && changed.node().status() == NodeStatus.SUSPECTED))
                .hasSize(NamespaceSweep.MAX_BATCH_SIZE);
    }

    /**
     * Verifies that shutdown discards any batches of status changes that have not been submitted yet. Committing all of
     * them could take longer than the ten-second shutdown timeout.
     */
    @Test
    void shutdown_waitsOnlyForTheBatchInFlight() {
        blockFirstBatchOfSuspicions();
        sweeper.close();
        store.releaseHeldCommit();
        registry.close();
        assertThat(registry.of(ALPHA).state().suspected()).isEqualTo(NamespaceSweep.MAX_BATCH_SIZE);
    }

    /**
     * Verifies that when one batch of expiries fails to commit, the leases in that batch and in all later batches can
     * be renewed again.
     */
    @Test
    void d2_aBatchThatFailsToCommit_expiresNoLease_andTheNextSweepRetries() {
        for (int node = 2; node <= 600; node++) {
            Registrations.register(registry.of(ALPHA), node, node);
        }
        sweepAfter(Duration.ofSeconds(60));
        for (int node = 101; node <= 600; node++) {
            assertThat(TestLease.renew(leases, ALPHA, NodeId.of(node), node).join())
                    .isTrue();
        }
        store.setFailing(true);
        ticker.advance(Duration.ofMillis(1));
        sweeper.sweep();
        for (int node : List.of(2, 100)) {
            assertThat(TestLease.renew(leases, ALPHA, NodeId.of(node), node))
                    .succeedsWithin(Eventually.TIMEOUT)
                    .isEqualTo(true);
        }
        store.setFailing(false);
        await().until(() -> registry.storeHealth().isWritable());
        sweeper.sweep();
        await().untilAsserted(
                        () -> assertThat(registry.of(ALPHA).state().failed()).isEqualTo(98));
    }

    @Test
    void t1_aStreamBrokenPastTheGracePeriod_makesItsNodeSuspected_untilItRenews() {
        breakStream();
        sweepAfter(Duration.ofSeconds(2));
        assertThat(status()).isEqualTo("active");
        sweepAfter(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("suspected");
        sweepAfter(Duration.ofSeconds(5));
        assertThat(status()).as("only a heartbeat clears the suspicion").isEqualTo("suspected");
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        sweepAfter(Duration.ofSeconds(1));
        assertThat(status()).isEqualTo("active");
        sweepAfter(Duration.ofSeconds(5));
        assertThat(status())
                .as("the broken stream no longer causes a suspicion")
                .isEqualTo("active");
    }

    @Test
    void t1_aBrokenStream_doesNotShortenTheLease() {
        breakStream();
        sweepAfter(Duration.ofSeconds(60));
        assertThat(status()).isEqualTo("suspected");
        sweepAfter(Duration.ofMillis(1));
        assertThat(status()).isEqualTo("failed");
    }

    @Test
    void t1_aRenewalWithinTheGracePeriod_causesNoChange() {
        long before = registry.of(ALPHA).state().revision();
        breakStream();
        sweepAfter(Duration.ofSeconds(1));
        assertThat(TestLease.renew(leases, ALPHA, NODE_1, 11).join()).isTrue();
        sweepAfter(Duration.ofSeconds(10));
        assertThat(registry.of(ALPHA).state().revision()).isEqualTo(before);
    }

    @Test
    void t4_theStreamGracePeriod_excludesGatewayPauses() {
        breakStream();
        pauseGatewayFor(Duration.ofSeconds(9));
        sweepAfter(Duration.ZERO);
        assertThat(status()).isEqualTo("active");
        sweepAfter(Duration.ofSeconds(2));
        assertThat(status()).isEqualTo("suspected");
    }

    /**
     * An in-memory registry starts empty, and nodes must register again. The node list therefore counts as complete
     * only after one node timeout has elapsed. Verifies that this waiting time is measured separately for each
     * namespace and excludes gateway pauses.
     */
    @Test
    void theNodeList_isCompleteOneNodeTimeoutAfterPromotion_excludingPauses() {
        NamespaceName later = new NamespaceName("later");
        sweepAfter(Duration.ofSeconds(60));
        assertThat(sweeper.hasCompleteNodeList(ALPHA)).isFalse();
        registry.serve(later);
        sweepAfter(Duration.ofMillis(1));
        assertThat(sweeper.hasCompleteNodeList(ALPHA)).isTrue();
        assertThat(sweeper.hasCompleteNodeList(later)).isFalse();
        pauseGatewayFor(Duration.ofMinutes(10));
        sweepAfter(Duration.ofSeconds(55));
        assertThat(sweeper.hasCompleteNodeList(later)).isFalse();
        sweepAfter(Duration.ofSeconds(5));
        assertThat(sweeper.hasCompleteNodeList(later)).isTrue();
        registry.unserve(later);
        assertThat(sweeper.hasCompleteNodeList(later)).isFalse();
    }

    @Test
    void theSweepPeriod_isATwentiethOfTheTimeout_withinBounds() {
        assertThat(LeaseSweeper.period(Duration.ofHours(1))).isEqualTo(Duration.ofSeconds(1));
        assertThat(LeaseSweeper.period(Duration.ofSeconds(10))).isEqualTo(Duration.ofMillis(500));
        assertThat(LeaseSweeper.period(Duration.ofMillis(100))).isEqualTo(Duration.ofMillis(20));
    }

    private void breakStream() {
        ticker.advance(Duration.ofMillis(1));
        Lease lease = leases.find(ALPHA).find(NODE_1, 11);
        long now = ticker.read();
        assertThat(lease.renew(now)).isEqualTo(Lease.RenewResult.RENEWED);
        TestLease.renewer(leases).recordBrokenStream(ALPHA, NODE_1, 11, now, false);
    }

    /**
     * Registers 300 nodes, lets them miss heartbeats, and blocks the commit that marks the first batch of them as
     * suspected.
     */
    private void blockFirstBatchOfSuspicions() {
        for (int node = 2; node <= 300; node++) {
            Registrations.register(registry.of(ALPHA), node, node);
        }
        sweepAfter(Duration.ofSeconds(25));
        store.holdNextCommit();
        ticker.advance(Duration.ofSeconds(1));
        sweeper.sweep();
        store.awaitHeldCommit();
    }

    private void pauseGatewayFor(Duration time) {
        ticker.advance(time);
    }

    /**
     * Advances the clock by the given time, one sweep period at a time, and sweeps after each step. Advancing the clock
     * in a single step would be treated as a gateway pause.
     */
    private void sweepAfter(Duration time) {
        Duration period = LeaseSweeper.period(SETTINGS.get(Setting.NODE_TIMEOUT));
        Duration remaining = time;
        for (; remaining.compareTo(period) > 0; remaining = remaining.minus(period)) {
            ticker.advance(period);
            sweep();
        }
        ticker.advance(remaining);
        sweep();
    }

    private void sweep() {
        sweeper.sweep();
        // Wait for the sweep's changes by submitting an empty command, since a namespace's commands run in order.
        registry.of(ALPHA)
                .submit(new ApplyLeaseVerdicts(List.of(), Clock.systemUTC().instant()))
                .join();
    }

    private String status() {
        return registry.of(ALPHA)
                .state()
                .node(NODE_1)
                .map(node -> node.status().wireName())
                .orElse("gone");
    }
}
