package io.rollcall.server.registry;

import static io.rollcall.server.registry.ReportAssertions.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how sessions begin and end, that an ended session never resumes (T2), and which operations create a revision.
 */
class SessionsTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @Test
    void aNewIncarnation_replacesTheOld_whichCannotRegisterAgain() {
        alpha.register(1, 11);
        assertThat(alpha.register(1, 12).isNew()).isTrue();
        assertRefused(1, 11);
        assertThat(alpha.state().endedSessions().of(NodeId.of(1), 11)).contains(SessionEnd.Reason.REPLACED);
        assertThat(alpha.remove(1, 11).found()).isFalse();
        assertThat(alpha.state().liveCount()).isEqualTo(1);
    }

    @Test
    void anotherSourceAddress_isStoredWithAnUpdateOrANewSession_butCausesNoWrite() {
        Node first = registerFrom("192.0.2.1:40000", 11, 5000).node();
        assertThat(first.details().sourceAddress()).isEqualTo("192.0.2.1");
        assertThat(registerFrom("192.0.2.2:40000", 11, 5000).node()).isEqualTo(first);

        Node updated = registerFrom("[fd00::3]:40000", 11, 6000).node();
        assertThat(updated.details().sourceAddress()).isEqualTo("fd00::3");

        RegisterNode.Registration restart = registerFrom("192.0.2.4:40000", 12, 6000);
        assertThat(restart.node().details().sourceAddress()).isEqualTo("192.0.2.4");
        assertThat(restart.isIncarnationOnly()).isTrue();
    }

    private RegisterNode.Registration registerFrom(String source, long incarnation, int port) {
        NodeDetails details = new NodeDetails("10.0.0.1", port, List.of(), Map.of())
                .withSourceAddress(CallIdentity.unknown(source).host());
        return alpha.register(1, incarnation, 0, NodeRole.INELIGIBLE, details);
    }

    @Test
    void t2_anExpiredIncarnation_cannotRegisterAgain() {
        alpha.register(1, 11);
        alpha.expire(1);
        assertRefused(1, 11);
        assertThat(alpha.state().failed()).isEqualTo(1);
        assertThat(alpha.state().endedSessions().of(NodeId.of(1), 11)).contains(SessionEnd.Reason.EXPIRED);
    }

    @Test
    void aRemovedNode_isUnlistedImmediately_andItsIncarnationStaysEnded() {
        alpha.register(1, 11);
        assertThat(alpha.remove(1, 11).found()).isTrue();
        assertThat(alpha.state().nodes().isEmpty()).isTrue();
        assertRefused(1, 11);
        assertThat(alpha.remove(1, 11).found()).isFalse();
    }

    @Test
    void anOperator_canRemoveAnySession_includingAFailedOne() {
        alpha.register(1, 11);
        alpha.expire(1);
        assertThat(alpha.remove(1, 11).found()).isFalse();
        assertThat(alpha.removeAsOperator(1).found()).isTrue();
        assertThat(alpha.state().nodes().isEmpty()).isTrue();
    }

    @Test
    void aRequestWithoutAnIncarnation_doesNotMatchAnExplicitSession() {
        alpha.register(1, 11);
        assertThat(alpha.remove(1, 0).found()).isFalse();
        assertRejected(alpha.report(1, 0, 1, 0), "a different incarnation");
    }

    @Test
    void anImplicitSession_isNumberedByItsFirstRevision() {
        assertThat(alpha.register(1, 0).node().session().incarnation())
                .isEqualTo(new Incarnation(alpha.history().getFirst().revision(), true));
        long before = alpha.state().revision();
        assertThat(alpha.register(2, 0).node().session().incarnation()).isEqualTo(new Incarnation(before + 1, true));
    }

    private boolean isIncarnationOnly(long incarnation, String metadata) {
        NodeDetails details = new NodeDetails("10.0.0.2", 5000, List.of("raft"), Map.of("zone", metadata));
        return alpha.decide(new RegisterNode(
                        NodeId.of(2),
                        details,
                        new RegisterNode.Intent(incarnation, 0, NodeRole.MEMBER, false, false),
                        Registrations.SETTINGS,
                        SynchronousNamespace.NOW))
                .isIncarnationOnly();
    }

    /**
     * Verifies which registrations are flagged as changing only the node's incarnation (session id). The flag matters
     * because the audit log may summarize such registrations, whereas every other registration gets its own record.
     */
    @Test
    void aRegistration_isIncarnationOnly_ifTheNodeWasActiveWithTheSameDetails() {
        alpha.register(1, 11);
        alpha.register(3, 33);
        assertThat(isIncarnationOnly(21, "a")).isFalse();
        assertThat(isIncarnationOnly(22, "a")).isTrue();
        assertThat(isIncarnationOnly(23, "b")).isFalse();
        assertThat(isIncarnationOnly(24, "b")).isTrue();
        alpha.applyVerdict(Kind.SUSPECT, 2);
        assertThat(isIncarnationOnly(25, "b")).isFalse();
    }

    @Test
    void everyChange_takesExactlyOneRevision() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.report(2, 22, 1, 7);
        alpha.applyVerdict(Kind.SUSPECT, 1);
        alpha.applyVerdict(Kind.RECOVER, 1);
        alpha.expire(1);
        alpha.applyVerdict(Kind.FORGET, 1);
        assertThat(alpha.history().stream().mapToLong(Change::revision).toArray())
                .isEqualTo(LongStream.rangeClosed(1, alpha.state().revision()).toArray());
    }

    @Test
    void aRepeatedRegistration_thatChangesNothing_createsNoRevision() {
        alpha.register(1, 11);
        long before = alpha.state().revision();
        alpha.register(1, 11);
        assertThat(alpha.state().revision()).isEqualTo(before);
    }

    @Test
    void replayingTheHistory_yieldsTheState() {
        alpha.register(1, 11);
        alpha.register(2, 0);
        alpha.report(1, 11, 2, 3);
        alpha.expire(2);
        NamespaceState replayed = NamespaceState.empty(SynchronousNamespace.NOW);
        for (Change change : alpha.history()) {
            replayed = change.applyTo(replayed);
        }
        assertThat(replayed).isEqualTo(alpha.state());
    }

    @Test
    void endedSessions_areBoundedPerNode() {
        for (long incarnation = 1; incarnation <= 100; incarnation++) {
            alpha.register(1, incarnation);
        }
        assertThat(alpha.state().endedSessions().byNode().get(NodeId.of(1))).hasSize(EndedSessions.MAX_PER_NODE);
        assertRefused(1, 99);
    }

    /**
     * In a namespace with very many nodes, the registry remembers fewer ended sessions per node. However, the registry
     * always remembers each node's most recent session.
     */
    @Test
    void endedSessions_areBoundedPerNamespace() {
        EndedSessions endedSessions = EndedSessions.none();
        int nodes = 20_000;
        for (int round = 1; round <= 20; round++) {
            for (int node = 1; node <= nodes; node++) {
                endedSessions = endedSessions.plus(
                        NodeId.of(node), new SessionEnd(new Incarnation(round, false), SessionEnd.Reason.EXPIRED));
            }
        }
        long total =
                endedSessions.byNode().values().stream().mapToInt(List::size).sum();
        assertThat(total).isLessThanOrEqualTo(2L * EndedSessions.TOTAL_BUDGET);
        assertThat(endedSessions.of(NodeId.of(7), 20)).contains(SessionEnd.Reason.EXPIRED);
        assertThat(EndedSessions.limitPerNode(100)).isEqualTo(EndedSessions.MAX_PER_NODE);
        assertThat(EndedSessions.limitPerNode(EndedSessions.TOTAL_BUDGET / 8)).isEqualTo(8);
        assertThat(EndedSessions.limitPerNode(1_000_000)).isEqualTo(1);
    }

    private void assertRefused(int node, long incarnation) {
        assertThatThrownBy(() -> alpha.register(node, incarnation))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.SESSION_ENDED));
    }
}
