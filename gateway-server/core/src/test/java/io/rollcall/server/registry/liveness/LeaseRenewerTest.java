package io.rollcall.server.registry.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.liveness.LeaseRenewer.Renewal;
import io.rollcall.server.testing.TestTicker;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the fast path, and the choice between renewing a lease at this gateway and forwarding the heartbeat. */
class LeaseRenewerTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeId NODE_1 = NodeId.of(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final RenewableSession remoteSession = new Lease(
            new Session(NodeId.of(1), new Incarnation(11, false)),
            0,
            TestSettings.TIMING,
            ConcurrentHashMap.newKeySet());
    private final LeaseRenewer renewer = new LeaseRenewer(
            leases,
            (_, _, _) -> CompletableFuture.completedFuture(Optional.of(remoteSession)),
            Runnable::run,
            (_, _) -> {});

    @BeforeEach
    void setUp() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.register(1, 11);
        leases.promoted(ALPHA, alpha.state(), Ownership.PERMANENT);
    }

    @Test
    void theFastPath_allocatesNothing() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        renewOnFastPath(1); // loads the classes and links the call sites
        int heartbeats = 10_000;
        long before = threads.getCurrentThreadAllocatedBytes();
        int renewed = renewOnFastPath(heartbeats);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(renewed).isEqualTo(heartbeats);
        assertThat(before).as("the JVM counts allocated bytes").isPositive();
        // The division discards the few bytes that the JVM allocates once, while it optimizes the code.
        assertThat(allocated / heartbeats).as("bytes per heartbeat").isZero();
    }

    @Test
    void s3_onlyAHeartbeat_showsThatASessionIsRunning() {
        assertThat(renewer.wasRenewedWithin(ALPHA, NODE_1, SECOND))
                .as("after a restart")
                .isFalse();
        renewOnFastPath(1);
        assertThat(renewer.wasRenewedWithin(ALPHA, NODE_1, Duration.ZERO))
                .as("at the first attempt")
                .isFalse();
        assertThat(renewer.wasRenewedWithin(ALPHA, NODE_1, SECOND)).isTrue();
        ticker.advance(SECOND);
        assertThat(renewer.wasRenewedWithin(ALPHA, NODE_1, SECOND)).isFalse();
    }

    private int renewOnFastPath(int heartbeats) {
        int renewed = 0;
        for (int i = 0; i < heartbeats; i++) {
            ticker.advance(SECOND);
            renewed += renewer.tryRenew(ALPHA, NODE_1, 11, renewer.now()) == null ? 0 : 1;
        }
        return renewed;
    }

    @Test
    void aStandby_forwardsAHeartbeat_unlessItWasRoutedToTheOwner() {
        leases.demoted(ALPHA);
        assertThat(renewer.tryRenew(ALPHA, NODE_1, 11, renewer.now())).isNull();
        assertThat(renewer.renew(ALPHA, NODE_1, 11))
                .isCompletedWithValue(Optional.of(new Renewal(remoteSession, ticker.read())));
        assertThat(renewer.renewAsOwner(ALPHA, NODE_1, 11))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("does not currently own the namespace");
    }

    @Test
    void t1_aStreamThatBrokeAtAnotherGateway_isRecordedOnlyForItsSession() {
        TestLease lease = new TestLease(leases, ALPHA, NODE_1, 11);
        ticker.advance(SECOND);
        Renewal renewal = renewer.renewAsOwner(ALPHA, NODE_1, 11).join().orElseThrow();
        ticker.advance(SECOND);
        renewer.recordBrokenStream(ALPHA, NODE_1, 12, renewal.at(), false);
        assertThat(lease.hasBrokenStream()).isFalse();
        renewer.recordBrokenStream(ALPHA, NODE_1, 11, renewal.at(), false);
        assertThat(lease.hasBrokenStream()).isTrue();
    }
}
