package io.rollcall.server.registry.liveness;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.testing.TestOwnership;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how leases are created and ended in response to committed changes and to changes in namespace ownership. At the
 * start of each test, node 1 is live and node 2 has failed.
 */
class LeasesTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeId NODE_1 = NodeId.of(1);
    private static final NodeId NODE_2 = NodeId.of(2);

    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void setUp() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.expire(2);
        promote();
    }

    @Test
    void t4_afterARestart_everyLeaseHasItsFullTimeout() {
        Lease lease = lease(NODE_1, 11);
        assertThat(lease.isRunning()).isTrue();
        assertThat(lease.heartbeatAge(ticker.read())).isZero();
        assertThat(renew(NODE_1, 11)).isCompletedWithValue(true);
    }

    @Test
    void t2_afterARestart_aFailedNodeIsNotAcknowledged() {
        assertThat(lease(NODE_2, 22).hasEnded()).isTrue();
        assertThat(renew(NODE_2, 22)).isCompletedWithValue(false);
    }

    @Test
    void t1_aLease_tracksWhetherItsNodeIsSuspected_acrossRestarts() {
        assertThat(lease(NODE_1, 11).isSuspected()).isFalse();
        alpha.suspect(1);
        commit(changed(1));
        assertThat(lease(NODE_1, 11).isSuspected()).isTrue();
        promote();
        assertThat(lease(NODE_1, 11).isSuspected()).isTrue();
        alpha.recover(1);
        commit(changed(1));
        assertThat(lease(NODE_1, 11).isSuspected()).isFalse();
    }

    @Test
    void t2_aCommittedExpiry_expiresTheLease() {
        Lease lease = lease(NODE_1, 11);
        alpha.expire(1);
        commit(changed(1));
        assertThat(lease.hasEnded()).isTrue();
        assertThat(lease(NODE_1, 11))
                .as("the lease is kept while the node is listed")
                .isSameAs(lease);
    }

    @Test
    void t2_aNewRegistration_revokesThePreviousLease_andNotifiesWaiters() {
        Lease before = lease(NODE_1, 11);
        before.sealIf(_ -> true);
        CompletableFuture<Boolean> waiting = renew(NODE_1, 11);
        alpha.register(1, 12);
        commit(changed(1));
        assertThat(before.hasEnded()).isTrue();
        assertThat(waiting).isCompletedWithValue(false);
        assertThat(leases.find(ALPHA).find(NODE_1, 11)).isNull();
        assertThat(renew(NODE_1, 12)).isCompletedWithValue(true);
    }

    @Test
    void t2_aRemoval_revokesTheLease_andNotifiesWaiters() {
        Lease before = lease(NODE_1, 11);
        before.sealIf(_ -> true);
        CompletableFuture<Boolean> waiting = renew(NODE_1, 11);
        commit(new Change.NodeRemoved(alpha.state().revision() + 1, NODE_1, Optional.empty()));
        assertThat(before.hasEnded()).isTrue();
        assertThat(waiting).isCompletedWithValue(false);
        assertThat(leases.find(ALPHA).find(NODE_1, 11)).isNull();
    }

    @Test
    void aLeaderChange_affectsNoLease() {
        commit(new Change.LeaderChanged(
                alpha.state().revision() + 1, alpha.state().leader()));
        assertThat(lease(NODE_1, 11).isRunning()).isTrue();
    }

    @Test
    void lastSeen_ofANodeThatFailedBeforeARestart_isNotLaterThanItsFailure() {
        Node failed = alpha.state().node(NODE_2).orElseThrow();

        assertThat(leases.lastSeen(ALPHA, failed, failed.statusSince().plusSeconds(100)))
                .isEqualTo(failed.statusSince());
    }

    @Test
    void theLeaseOfASuspectedNode_canBeNewerThanItsLastHeartbeat() {
        Node active = alpha.state().node(NODE_1).orElseThrow();
        Instant now = active.joinedAt().plusSeconds(100);
        Node suspected = suspectedSince(active, now.minusSeconds(30));
        ticker.advance(Duration.ofSeconds(7));

        assertThat(leases.lastSeen(ALPHA, suspected, now)).isEqualTo(now.minusSeconds(30));
        assertThat(leases.renewedAt(ALPHA, suspected, now)).isEqualTo(now.minusSeconds(7));
    }

    private static Node suspectedSince(Node active, Instant since) {
        return new Node(
                active.session(),
                active.details(),
                NodeStatus.SUSPECTED,
                since,
                1,
                active.joinedAt(),
                active.revision(),
                NodeRole.MEMBER,
                TestSettings.TIMING);
    }

    @Test
    void lastSeen_onAStandby_comesFromTheStatusOrTheOwnersReport() {
        Node active = alpha.state().node(NODE_1).orElseThrow();
        Instant now = active.joinedAt().plusSeconds(100);
        ticker.advance(Duration.ofSeconds(7));
        assertThat(leases.lastSeen(ALPHA, active, now)).isEqualTo(now.minusSeconds(7));
        leases.demoted(ALPHA);
        assertThat(leases.lastSeen(ALPHA, active, now)).isEqualTo(now);
        Node suspected = suspectedSince(active, now.minusSeconds(30));
        assertThat(leases.lastSeen(ALPHA, suspected, now)).isEqualTo(now.minusSeconds(30));

        leases.remoteAges().update(ALPHA, Map.of(NODE_1, Duration.ofSeconds(45)));
        ticker.advance(Duration.ofSeconds(2));
        assertThat(leases.lastSeen(ALPHA, suspected, now))
                .as("derived from the owner's report")
                .isEqualTo(now.minusSeconds(47));
        ticker.advance(Duration.ofMinutes(2));
        assertThat(leases.lastSeen(ALPHA, suspected, now))
                .as("an outdated report is ignored")
                .isEqualTo(now.minusSeconds(30));
    }

    /**
     * After a failover, the previous owner of a namespace may keep acknowledging heartbeats for a while (35 s in this
     * test). The new owner must extend every lease by that time.
     */
    @Test
    void t1_leases_areExtendedOnPromotion() {
        leases.promoted(ALPHA, alpha.state(), new TestOwnership(Duration.ofSeconds(35)));
        ticker.advance(Duration.ofSeconds(40));
        assertThat(lease(NODE_1, 11).heartbeatAge(ticker.read())).isEqualTo(SECONDS.toNanos(5));
    }

    @Test
    void t2_aGatewayThatMayHaveLostOwnership_acknowledgesNothing_andEndsNoSession() {
        TestOwnership ownership = new TestOwnership(Duration.ZERO);
        leases.promoted(ALPHA, alpha.state(), ownership);
        CompletableFuture<Boolean> unknown = renew(NODE_1, 12);
        assertThat(unknown).as("pending until the store confirms ownership").isNotDone();
        ownership.confirmed().complete(null);
        assertThat(unknown).isCompletedWithValue(false);
        assertThat(renew(NODE_1, 11)).isCompletedWithValue(true);
        ownership.end();
        assertThat(renew(NODE_1, 11))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("does not currently own the namespace");
        assertThat(TestLease.renewer(leases).tryRenew(ALPHA, NODE_1, 11, ticker.read()))
                .isNull();
    }

    @Test
    void aDemotedGateway_holdsNoLeases() {
        leases.demoted(ALPHA);
        assertThat(renew(NODE_1, 11))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("does not currently own the namespace");
        assertThat(leases.all(ALPHA)).isEmpty();
    }

    @Test
    void aCommitAfterDemotion_createsNoLease() {
        leases.demoted(ALPHA);
        alpha.register(3, 33);
        commit(changed(3));
        assertThat(leases.all(ALPHA)).isEmpty();
        ticker.advance(Duration.ofMinutes(1));
        promote();
        assertThat(lease(NodeId.of(3), 33).heartbeatAge(ticker.read())).isZero();
    }

    private void promote() {
        leases.promoted(ALPHA, alpha.state(), Ownership.PERMANENT);
    }

    private Change changed(int node) {
        Node current = alpha.state().node(NodeId.of(node)).orElseThrow();
        return new Change.NodeChanged(current, Optional.empty());
    }

    private void commit(Change change) {
        leases.committed(ALPHA, alpha.state(), List.of(new LogEntry(change, 1)));
    }

    private CompletableFuture<Boolean> renew(NodeId node, long incarnation) {
        return TestLease.renew(leases, ALPHA, node, incarnation);
    }

    private Lease lease(NodeId node, long incarnation) {
        Lease found = leases.find(ALPHA).find(node, incarnation);
        assertThat(found).isNotNull();
        return found;
    }

    private static Session session(int node, long incarnation) {
        return new Session(NodeId.of(node), new Incarnation(incarnation, false));
    }
}
