package io.rollcall.server.registry;

import static io.rollcall.server.registry.NodeRole.INELIGIBLE;
import static io.rollcall.server.registry.NodeRole.JOINING;
import static io.rollcall.server.registry.NodeRole.MEMBER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Restored.RefusedNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which nodes a restored namespace accepts, and when it gives a grant (B11). */
class RestoredTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();
    private long incarnation = 100;

    /**
     * The backup is {@code unused}, has node 1 {@code creating} a cluster, has it {@code running} that cluster in epoch 1,
     * or is from after that node has {@code left}. The step "member N" registers a member of epoch N. The result is what
     * happens to a new node that is willing to wait.
     */
    @ParameterizedTest(name = "{0}, {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            ONCE       | unused   | nothing                              | AWAITING_MEMBERS
            WHEN_EMPTY | unused   | nothing                              | AWAITING_MEMBERS
            ONCE       | unused   | waited                               | bootstraps 1
            WHEN_EMPTY | unused   | waited                               | bootstraps 1
            ONCE       | unused   | reset                                | bootstraps 2
            ONCE       | unused   | member 1                             | waits for Reset in 1
            WHEN_EMPTY | unused   | member 3, waited                     | waits for Lease in 3
            ONCE       | unused   | refused, waited                      | AWAITING_MEMBERS
            ONCE       | unused   | waited, refused                      | AWAITING_MEMBERS
            ONCE       | unused   | refused, waited, restored, waited    | AWAITING_MEMBERS
            ONCE       | unused   | refused, waited, reset               | bootstraps 2
            ONCE       | unused   | refused, waited, readmitted          | bootstraps 1
            ONCE       | creating | nothing                              | AWAITING_MEMBERS
            ONCE       | creating | member 1, waited                     | waits for Reset in 1
            ONCE       | creating | waited                               | bootstraps 1
            ONCE       | running  | member 2                             | waits for Reset in 2
            ONCE       | running  | refused, waited, member 2            | waits for Reset in 2
            WHEN_EMPTY | running  | member 2, waited                     | waits for Lease in 2
            WHEN_EMPTY | running  | expired                              | waits for Restore in 1
            WHEN_EMPTY | running  | expired, waited                      | waits for Return in 1
            WHEN_EMPTY | running  | expired, waited, member 2            | waits for Lease in 2
            WHEN_EMPTY | left     | nothing                              | waits for Restore in 1
            WHEN_EMPTY | left     | waited                               | bootstraps 2
            WHEN_EMPTY | left     | member 2                             | waits for Lease in 2
            WHEN_EMPTY | left     | member 2, member 4                   | waits for Lease in 4
            WHEN_EMPTY | left     | refused, waited                      | waits for Restore in 1
            WHEN_EMPTY | left     | refused, member 2, waited, leaves    | waits for Restore in 2
            WHEN_EMPTY | left     | member 2, waited, leaves, refused    | waits for Restore in 2
            WHEN_EMPTY | left     | refused, waited, reset               | bootstraps 2
            """)
    void b11_aNewNode_bootstrapsOnlyIfNoClusterCanBeRunning(
            BootstrapPolicy policy, String backup, String history, String expected) {
        alpha.policy = policy;
        restore(backup);
        for (String step : history.split(", ", -1)) {
            play(step.split(" ", -1));
        }

        assertThat(startNewNode()).isEqualTo(expected);
    }

    private void restore(String backup) {
        if (!backup.equals("unused")) {
            alpha.register(1, 11, 0, JOINING);
        }
        if (backup.equals("running") || backup.equals("left")) {
            alpha.ready(1, 11, 1, true);
        }
        if (backup.equals("left")) {
            alpha.remove(1, 11);
        }
        alpha.restore(alpha.state());
    }

    private void play(String... step) {
        List<RefusedNode> node = List.of(new RefusedNode(NodeId.of(3), "key"));
        switch (step[0]) {
            case "nothing" -> {}
            case "waited" -> alpha.decide(new UpdateRestored(List.of(), List.of(), true, alpha.now));
            case "refused" -> alpha.decide(new UpdateRestored(node, List.of(), false, alpha.now));
            case "readmitted" -> alpha.decide(new UpdateRestored(List.of(), node, false, alpha.now));
            case "restored" -> alpha.restore(alpha.state());
            case "member" -> alpha.register(2, ++incarnation, Long.parseLong(step[1]), MEMBER);
            case "leaves" -> alpha.remove(2, incarnation);
            case "left" -> alpha.remove(1, 11);
            case "tries" -> {
                assertThatThrownBy(() -> play("member", step[1])).hasMessageContaining("has recorded another cluster");
                alpha.decide(
                        new RecordLaterEpoch(new LaterEpoch(Long.parseLong(step[1]), null), alpha.policy, alpha.now));
            }
            case "lost" -> alpha.decide(new MarkRolledBack(node, alpha.now));
            case "probed" -> {
                alpha.register(9, ++incarnation, 0, JOINING);
                long probe =
                        Waits.probeId(EpochWait.in(alpha.state(), alpha.policy).orElseThrow());
                alpha.requestEpoch(9, incarnation, Duration.ofDays(1), probe);
            }
            case "expired" -> alpha.expire(1);
            case "reset" -> alpha.reset(true, 0);
            default -> throw new AssertionError(step[0]);
        }
    }

    private String startNewNode() {
        try {
            RegisterNode.Registration registration = alpha.register(9, ++incarnation, 0, JOINING);
            long epoch = registration.node().epoch();
            return registration.isBootstrapNode()
                    ? "bootstraps " + epoch
                    : alpha.requestEpoch(9, incarnation, Duration.ZERO, 0)
                            .remaining()
                            .map(wait -> "waits for " + wait.getClass().getSimpleName() + " in " + epoch)
                            .orElseGet(this::startNewNode);
        } catch (RefusedException e) {
            assertThat(e).hasMessageContaining("restored gateway").hasMessageContaining("rollcall cluster reset");
            return e.refusal().name();
        }
    }

    @Test
    void b7_b11_aLaterEpoch_isNotAdopted_onceTheBackupsClusterHasTurnedOutToBeRunning() {
        restore("running");
        play("waited");

        assertThatThrownBy(() -> play("member", "2")).hasMessageContaining("has recorded another cluster");
    }

    @Test
    void b7_b11_aLaterEpoch_isNotAdopted_onceTheRestoredGatewayHasFormedACluster() {
        restore("unused");
        play("waited");
        alpha.register(1, 11, 0, JOINING);
        alpha.ready(1, 11, 1, true);
        alpha.expire(1);

        assertThatThrownBy(() -> play("member", "2")).hasMessageContaining("has recorded another cluster");
    }

    @ParameterizedTest(name = "{0}, {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            WHEN_EMPTY | expired, member 3                  | waits for Lease in 3
            WHEN_EMPTY | left, member 3                     | waits for Lease in 3
            WHEN_EMPTY | tries 3                            | waits for Lease in 1
            WHEN_EMPTY | tries 3, left                      | waits for Return in 3
            WHEN_EMPTY | tries 3, tries 2, left             | waits for Return in 3
            WHEN_EMPTY | tries 3, expired                   | waits for Return in 1
            WHEN_EMPTY | tries 3, expired, probed           | waits for Return in 3
            WHEN_EMPTY | lost, left                         | waits for Restore in 1
            WHEN_EMPTY | lost, left, readmitted             | bootstraps 2
            WHEN_EMPTY | lost, reset                        | bootstraps 2
            WHEN_EMPTY | tries 3, reset                     | bootstraps 2
            ONCE       | tries 3, expired, tries 3          | waits for Reset in 1
            """)
    void b7_aRolledBackGateway_neverGrantsAnEpochThatAMemberHasPresented(
            BootstrapPolicy policy, String history, String expected) {
        alpha.policy = policy;
        alpha.register(1, 11, 0, JOINING);
        alpha.ready(1, 11, 1, true);
        for (String step : history.split(", ", -1)) {
            play(step.split(" ", -1));
        }

        assertThat(startNewNode()).isEqualTo(expected);
    }

    @Test
    void b11_aNodeThatWasJoiningInTheBackup_mustRegisterAgain_andIsProbed() {
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        restore("running");
        alpha.register(2, 22, 0, JOINING);
        alpha.remove(1, 11);
        alpha.restore(alpha.state());
        play("waited");

        assertThat(alpha.state().endedSessions().of(NodeId.of(2), 22)).hasValue(SessionEnd.Reason.EXPIRED);
        assertThat(Waits.toProbe(EpochWait.in(alpha.state(), alpha.policy).orElseThrow()))
                .extracting(ExpiredMember::address)
                .containsExactly("10.0.0.2:5000");
    }

    @Test
    void b8_b11_aServiceOfALaterEpoch_waitsForItsMembers() {
        restore("running");
        alpha.register(5, 55, 3, INELIGIBLE);

        assertThat(alpha.state().bootstrap().epoch()).isOne();
        assertThatThrownBy(() -> alpha.ready(5, 55, 3, false)).hasMessageContaining("after a member of that epoch");
    }

    @Test
    void aNamespaceThatBeginsAtALaterRevision_isMarkedAboveIt_unlessItsDataIsOlder() {
        assertThat(MarkRestored.of(null, 40, 7, alpha.now).orElseThrow().after().revision())
                .isEqualTo(41);
        alpha.register(1, 11);
        assertThat(MarkRestored.of(alpha.state(), 40, 7, alpha.now)).isEmpty();
    }

    @Test
    void theRefusedNodes_areBounded() {
        restore("unused");
        List<RefusedNode> many = IntStream.range(0, 100)
                .mapToObj(id -> new RefusedNode(NodeId.of(id), ""))
                .toList();
        alpha.decide(new UpdateRestored(many, List.of(), true, alpha.now));

        assertThat(alpha.state().bootstrap().restored().orElseThrow().refused()).hasSize(Restored.MAX_REFUSED);
    }
}
