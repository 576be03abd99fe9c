package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.supervisor.Decision.Action;
import io.rollcall.cli.supervisor.VolumeState.Mark;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.protocol.SupervisorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * A situation with its expected decision. Unless the row states otherwise, the volume must keep its phase and its marks,
 * and the node must neither request a CA nor publish a reason for waiting.
 */
final class RuleRow {
    private final String name;
    private final List<Consumer<Decision>> details = new ArrayList<>();
    private Situation situation;
    private Action action;
    private String message;
    private VolumeState state;
    private boolean publishesReason;
    private String missingCa = "";

    private RuleRow(String name) {
        this.name = name;
    }

    static RuleRow row(String name) {
        return new RuleRow(name);
    }

    static Stream<DynamicTest> table(RuleRow... rows) {
        return Stream.of(rows).map(row -> DynamicTest.dynamicTest(row.name, row::verify));
    }

    RuleRow given(Situation input) {
        situation = input;
        state = input.state();
        return this;
    }

    /** @param text a part of the message, or empty if there must be no message */
    RuleRow does(Action expected, String text) {
        action = expected;
        message = text;
        return this;
    }

    RuleRow isRefused(String reason) {
        return does(Action.REFUSE, reason);
    }

    RuleRow registers() {
        return does(Action.REGISTER, "");
    }

    RuleRow serves() {
        return does(Action.SERVE, "");
    }

    RuleRow starts(Role role) {
        return does(Action.START, "in the role " + role.label())
                .has(Decision::role, Optional.of(role))
                .publishes(SupervisorStatus::role, role.label());
    }

    RuleRow waitsSilently() {
        return does(Action.WAIT, "");
    }

    RuleRow waitsFor(String event) {
        return does(Action.WAIT, "waiting for " + event);
    }

    /** The node waits, publishes the reason, and no longer starts without the gateway. */
    RuleRow isBlockedFor(String event) {
        return waitsFor(event).publishesReason().sets(Mark.NEEDS_GATEWAY);
    }

    RuleRow startsOver() {
        return does(Action.START_OVER, "before this node was ready").enters(Phase.NEW);
    }

    RuleRow stopsForRecovery() {
        return does(Action.STOP, "for a recovery");
    }

    RuleRow requestsCa(String fingerprint) {
        missingCa = fingerprint;
        return waitsFor("the cluster's CA").publishesReason();
    }

    RuleRow publishesReason() {
        publishesReason = true;
        return this;
    }

    RuleRow enters(Phase phase) {
        state = state.in(phase);
        return this;
    }

    RuleRow sets(Mark mark) {
        state = state.with(mark, true);
        return this;
    }

    RuleRow clears(Mark mark) {
        state = state.with(mark, false);
        return this;
    }

    <T> RuleRow stores(Function<VolumeState, T> part, T expected) {
        return has(part.compose(Decision::state), expected);
    }

    RuleRow publishes(Function<SupervisorStatus, String> part, String expected) {
        return has(part.compose(Decision::status), expected);
    }

    <T> RuleRow has(Function<Decision, T> part, T expected) {
        details.add(decision -> assertThat(part.apply(decision)).as(name).isEqualTo(expected));
        return this;
    }

    private void verify() {
        Decision decision = situation.decide();

        assertThat(decision.action()).as("%s: %s", name, decision.message()).isEqualTo(action);
        if (message.isEmpty()) {
            assertThat(decision.message()).as(name).isEmpty();
        } else {
            assertThat(decision.message()).as(name).contains(message);
        }
        assertThat(decision.state().phase()).as(name).isEqualTo(state.phase());
        assertThat(decision.state().marks()).as(name).isEqualTo(state.marks());
        assertThat(decision.missingCa()).as(name).isEqualTo(missingCa);
        assertThat(decision.status().waitingFor())
                .as(name)
                .isEqualTo(publishesReason ? decision.message().replaceFirst("waiting for ", "") : "");
        details.forEach(detail -> detail.accept(decision));
    }
}
