package io.rollcall.server.liveness;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.peer.NamespaceSilences;
import io.rollcall.peer.SilencesReply;
import io.rollcall.server.namespace.Incarnation;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.DecidedNamespace;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Tenure;
import io.rollcall.server.testing.TestTenure;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leases follow what is served and what is committed. Node 1 is live, node 2 has failed. */
class LeasesTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeId NODE_1 = NodeId.of(1);
    private static final NodeId NODE_2 = NodeId.of(2);

    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final DecidedNamespace alpha = new DecidedNamespace();

    @BeforeEach
    void twoNodes() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.expire(2);
        begin();
    }

    @Test
    void t4_afterARestart_everyNodeHasItsFullTime() {
        Lease lease = lease(NODE_1, 11);
        assertThat(lease.isRunning()).isTrue();
        assertThat(lease.silence(ticker.nanos())).isZero();
        assertThat(beat(NODE_1, 11)).isCompletedWithValue(true);
    }

    @Test
    void t2_afterARestart_aFailedNodeIsNotAcknowledged() {
        assertThat(lease(NODE_2, 22).hasEnded()).isTrue();
        assertThat(beat(NODE_2, 22)).isCompletedWithValue(false);
    }

    @Test
    void theSilenceOfANamespace_isThatOfItsLiveNodes_butForOneInAHundred() {
        assertThat(leases.silenceMillis99(new NamespaceName("beta"))).isEqualTo(-1);
        ticker.advance(Duration.ofSeconds(3));
        assertThat(leases.silenceMillis99(ALPHA)).isEqualTo(3_000);
        for (int node = 101; node <= 199; node++) {
            alpha.register(node, node);
        }
        begin();
        ticker.advance(Duration.ofSeconds(5));
        for (int node = 102; node <= 199; node++) {
            beat(NodeId.of(node), node);
        }
        assertThat(leases.silenceMillis99(ALPHA)).as("2 of 100 are silent").isEqualTo(5_000);
        beat(NodeId.of(101), 101);
        assertThat(leases.silenceMillis99(ALPHA)).as("1 of 100 is").isZero();
    }

    @Test
    void t1_aLeaseKnowsWhetherItsNodeIsSuspected_alsoAfterARestart() {
        assertThat(lease(NODE_1, 11).isSuspected()).isFalse();
        alpha.suspect(1);
        commit(changed(1));
        assertThat(lease(NODE_1, 11).isSuspected()).isTrue();
        begin();
        assertThat(lease(NODE_1, 11).isSuspected()).isTrue();
        alpha.recover(1);
        commit(changed(1));
        assertThat(lease(NODE_1, 11).isSuspected()).isFalse();
    }

    @Test
    void t2_anExpiryThatIsCommitted_endsTheLease() {
        Lease lease = lease(NODE_1, 11);
        alpha.expire(1);
        commit(changed(1));
        assertThat(lease.hasEnded()).isTrue();
        assertThat(lease(NODE_1, 11)).as("as long as it is on view").isSameAs(lease);
    }

    @Test
    void t2_aRegistrationAnew_endsTheLeaseBefore_andTellsWhoWaits() {
        Lease before = lease(NODE_1, 11);
        before.sealIf(beat -> true);
        CompletableFuture<Boolean> waiting = beat(NODE_1, 11);
        alpha.register(1, 12);
        commit(changed(1));
        assertThat(before.hasEnded()).isTrue();
        assertThat(waiting).isCompletedWithValue(false);
        assertThat(leases.find(ALPHA).find(NODE_1, 11)).isNull();
        assertThat(beat(NODE_1, 12)).isCompletedWithValue(true);
    }

    @Test
    void t2_aRemoval_endsTheLease_andTellsWhoWaits() {
        Lease before = lease(NODE_1, 11);
        before.sealIf(beat -> true);
        CompletableFuture<Boolean> waiting = beat(NODE_1, 11);
        commit(new Change.NodeGone(alpha.state().revision() + 1, NODE_1, Optional.empty()));
        assertThat(before.hasEnded()).isTrue();
        assertThat(waiting).isCompletedWithValue(false);
        assertThat(leases.find(ALPHA).find(NODE_1, 11)).isNull();
    }

    @Test
    void aChangeOfAnotherKind_concernsNoLease() {
        commit(new Change.LeaderChanged(
                alpha.state().revision() + 1, alpha.state().leader()));
        assertThat(lease(NODE_1, 11).isRunning()).isTrue();
    }

    @Test
    void silence_isThatOfTheSession_andNotKnownOfAnotherOne() {
        ticker.advance(Duration.ofSeconds(7));
        assertThat(leases.silence(ALPHA, session(1, 11))).contains(Duration.ofSeconds(7));
        assertThat(leases.silence(ALPHA, session(1, 12))).isEmpty();
        assertThat(leases.silence(ALPHA, session(3, 11))).isEmpty();
    }

    @Test
    void lastSeen_isWhatTheStatusTells_whereAnotherGatewayHearsTheNode() {
        Node active = alpha.state().node(NODE_1).orElseThrow();
        Instant now = active.joinedAt().plusSeconds(100);
        ticker.advance(Duration.ofSeconds(7));
        assertThat(leases.lastSeen(ALPHA, active, now)).isEqualTo(now.minusSeconds(7));
        leases.standsBy(ALPHA);
        assertThat(leases.lastSeen(ALPHA, active, now)).isEqualTo(now);
        Node suspected = new Node(
                active.session(),
                active.details(),
                NodeStatus.SUSPECTED,
                now.minusSeconds(30),
                1,
                active.joinedAt(),
                active.revision());
        assertThat(leases.lastSeen(ALPHA, suspected, now)).isEqualTo(now.minusSeconds(30));

        leases.distant()
                .told(SilencesReply.newBuilder()
                        .addNamespaces(NamespaceSilences.newBuilder()
                                .setNamespace("alpha")
                                .addNodeIds(1)
                                .addSeconds(45))
                        .build());
        ticker.advance(Duration.ofSeconds(2));
        assertThat(leases.lastSeen(ALPHA, suspected, now))
                .as("as that one tells")
                .isEqualTo(now.minusSeconds(47));
        ticker.advance(Duration.ofMinutes(2));
        assertThat(leases.lastSeen(ALPHA, suspected, now)).as("long ago").isEqualTo(now.minusSeconds(30));
    }

    /** For as long as the gateway before may have acknowledged heartbeats that this one never heard. */
    @Test
    void t1_leasesThatAnotherGatewayHadKept_runLongerByTheCredit() {
        leases.decides(ALPHA, alpha.state(), new TestTenure(Duration.ofSeconds(35)));
        ticker.advance(Duration.ofSeconds(40));
        assertThat(lease(NODE_1, 11).silence(ticker.nanos())).isEqualTo(SECONDS.toNanos(5));
    }

    @Test
    void t2_aGatewayThatMayHaveASuccessor_acknowledgesNothing_andEndsNoSession() {
        TestTenure tenure = new TestTenure(Duration.ZERO);
        leases.decides(ALPHA, alpha.state(), tenure);
        CompletableFuture<Boolean> unknown = beat(NODE_1, 12);
        assertThat(unknown).as("until the store has confirmed it").isNotDone();
        tenure.confirmed().complete(null);
        assertThat(unknown).isCompletedWithValue(false);
        assertThat(beat(NODE_1, 11)).isCompletedWithValue(true);
        tenure.end();
        assertThat(beat(NODE_1, 11))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("another gateway");
        assertThat(leases.find(ALPHA).counts(lease(NODE_1, 11), ticker.nanos())).isFalse();
    }

    @Test
    void aNamespaceForWhichAnotherGatewayDecides_hasNoLeasesHere() {
        leases.standsBy(ALPHA);
        assertThat(beat(NODE_1, 11)).isCompletedExceptionally();
        assertThat(leases.all(ALPHA)).isEmpty();
    }

    @Test
    void aBatchThatIsToldAfterTheEnd_countsForNothing() {
        leases.standsBy(ALPHA);
        alpha.register(3, 33);
        commit(changed(3));
        assertThat(leases.all(ALPHA)).isEmpty();
        ticker.advance(Duration.ofMinutes(1));
        begin();
        assertThat(leases.silence(ALPHA, session(3, 33))).contains(Duration.ZERO);
    }

    private void begin() {
        leases.decides(ALPHA, alpha.state(), Tenure.FOREVER);
    }

    private Change changed(int node) {
        Node now = alpha.state().node(NodeId.of(node)).orElseThrow();
        return new Change.NodeChanged(now, Optional.empty());
    }

    private void commit(Change change) {
        leases.committed(ALPHA, alpha.state(), List.of(new LogEntry(change, 1)));
    }

    private CompletableFuture<Boolean> beat(NodeId node, long incarnation) {
        return leases.beat(ALPHA, node, incarnation);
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
