package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests how the gateway checks a revision that a client presents. The revision is either accepted as part of the
 * registry's history, or raises an alarm that the store may have been restored to an earlier state.
 */
class LostBranchDetectorTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Caller NODE_3 = new Caller.NodeCaller(ALPHA, NodeId.of(3));

    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger alarmNotifications = new AtomicInteger();
    private final Alarms alarms = new Alarms(Clock.systemUTC(), _ -> alarmNotifications.incrementAndGet());
    private final LostBranchDetector detector = new LostBranchDetector(alarms, now::get);
    private final NamespaceState state = stateAt(20);

    private static NamespaceState stateAt(int revision) {
        NamespaceState state = NamespaceState.empty(SynchronousNamespace.NOW).startedAs(7);
        while (state.revision() < revision) {
            Draft draft = new Draft(state);
            draft.set(Bootstrap.open(state.bootstrap().epoch() + 1), Instant.EPOCH);
            state = draft.state();
        }
        return state;
    }

    private boolean isInHistory(long branch, long revision) {
        return detector.isInHistory(ALPHA, state, branch, revision, NODE_3);
    }

    @Test
    void knownRevisions_andRevisionsWithoutABranch_areAccepted() {
        assertThat(isInHistory(7, 20)).isTrue();
        assertThat(isInHistory(7, 1)).isTrue();
        assertThat(isInHistory(0, 99))
                .as("a revision without a branch is trusted")
                .isTrue();
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void aFutureRevisionOnAKnownBranch_isReportedAsLost() {
        assertThat(isInHistory(7, 21)).isFalse();
        assertThat(alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject().namespace()).hasValue(ALPHA);
            assertThat(alarm.problem()).contains("3", "revision 21");
        });
    }

    /**
     * Verifies that only one alarm is raised when a node sends many made-up branch ids. (A branch of the revision
     * history is like a PostgreSQL timeline.) Without this limit, the node could flood the log with one alarm per
     * request.
     */
    @Test
    void madeUpBranches_raiseOneAlarm_inTheClientsNamespace() {
        for (int i = 1; i < 1_000; i++) {
            assertThat(isInHistory(1_000 + i, i)).isFalse();
        }
        assertThat(alarms.all()).hasSize(1);
        assertThat(alarmNotifications).hasValue(1);
    }

    @Test
    void theAlarm_staysActiveWhileLostRevisionsKeepAppearing() {
        isInHistory(9, 5);
        now.addAndGet(Duration.ofMinutes(50).toNanos());
        isInHistory(9, 5);
        now.addAndGet(Duration.ofMinutes(50).toNanos());
        detector.expire();
        assertThat(alarms.all()).hasSize(1);
        now.addAndGet(Duration.ofMinutes(10).toNanos());
        detector.expire();
        assertThat(alarms.all()).hasSize(1);
        now.incrementAndGet();
        detector.expire();
        assertThat(alarms.all()).isEmpty();
        isInHistory(9, 5);
        assertThat(alarms.all()).hasSize(1);
    }

    @Test
    void aRevisionThatIsNoLongerRetained_raisesNoAlarm() {
        NamespaceState late = stateAt(RegistryStore.RETAINED_ENTRIES + 20);
        assertThat(detector.isInHistory(ALPHA, late, 5, 19, NODE_3)).isFalse();
        assertThat(alarms.all()).isEmpty();
        assertThat(detector.isInHistory(ALPHA, late, 5, 20, NODE_3)).isFalse();
        assertThat(alarms.all()).hasSize(1);
    }
}
