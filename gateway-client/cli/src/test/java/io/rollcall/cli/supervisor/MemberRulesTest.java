package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.supervisor.Decision.Action;
import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.net.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the time limits of a stopped member without a view, which the simulation does not check. */
class MemberRulesTest {
    private static final MemberRules.Self WITH_EXTERNAL_CA =
            new MemberRules.Self(1, "node/1", new HostPort("db1", 1), new MemberOptions(List.of(), false, true, false));
    private static final Decision MEMBER =
            Decision.initial(VolumeState.EMPTY.usedBy("node/1", "db1").in(Phase.MEMBER, new Cluster(1, "a", "")));

    @ParameterizedTest
    @CsvSource({
        "UNAVAILABLE,   9, WAIT,  false",
        "UNAVAILABLE,  10, START, false",
        "CONNECTING,   59, WAIT,  false",
        "CONNECTING,   60, START, false",
        "CONTESTED,   119, WAIT,  false",
        "CONTESTED,   120, WAIT,  true"
    })
    void s1_aSlowGateway_getsMoreTimeThanOneThatIsDown(
            Session session, int seconds, Action action, boolean isStartComplete) {
        Decision decision = decide(MEMBER, session, seconds);

        assertThat(decision.action()).isEqualTo(action);
        assertThat(decision.isStartComplete()).isEqualTo(isStartComplete);
    }

    @Test
    void s3_afterAnExternalRevocation_theMemberNeedsTheGateway_butKeepsItsPlace() {
        Decision refusal = decide(MEMBER, Session.LOCKED_OUT, 1);

        assertThat(refusal.action()).isEqualTo(Action.REFUSE);
        assertThat(decide(Decision.initial(refusal.state()), Session.UNAVAILABLE, 600)
                        .message())
                .isEqualTo("waiting for the gateway");
    }

    private static Decision decide(Decision previous, Session session, int seconds) {
        var now = new Observation(
                true,
                "ca",
                session,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Duration.ofSeconds(seconds),
                new UUID(1, 2));
        return MemberRules.decide(WITH_EXTERNAL_CA, previous, now);
    }
}
