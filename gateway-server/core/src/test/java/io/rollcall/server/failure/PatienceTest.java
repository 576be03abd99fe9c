package io.rollcall.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PatienceTest {
    private static final RefusedException STANDBY = Refusal.STANDBY.because("another one decides");

    private final List<Runnable> questions = new ArrayList<>();
    private final List<Duration> pauses = new ArrayList<>();
    private long now;
    private final Patience patience = new Patience(Duration.ofSeconds(7), () -> now, (question, pause) -> {
        questions.add(question);
        pauses.add(pause);
    });

    @Test
    void onlyWhatAnotherGatewayMustAnswer_isAskedAgain_andOnlyInTime() {
        long end = patience.end();
        assertThat(patience.askAgain(Refusal.SESSION_ENDED.because("over"), end, () -> {}))
                .isFalse();
        assertThat(patience.askAgain(STANDBY, end, () -> {})).isTrue();
        now = Duration.ofSeconds(7).toNanos();
        assertThat(patience.askAgain(STANDBY, end, () -> {})).isFalse();
        assertThat(Patience.NONE.askAgain(STANDBY, Patience.NONE.end(), () -> {}))
                .isFalse();
    }

    /** With 50 ms for all, 25,000 calls of one namespace would ask half a million times a second. */
    @Test
    void i4_theMoreWait_theLongerIsEachPause() {
        long end = patience.end();
        for (int i = 0; i < 10_001; i++) {
            assertThat(patience.askAgain(STANDBY, end, () -> {})).isTrue();
        }
        assertThat(pauses.get(0)).isEqualTo(Duration.ofMillis(50));
        assertThat(pauses.get(10_000)).isEqualTo(Duration.ofMillis(1_050));
        questions.forEach(Runnable::run);
        assertThat(patience.askAgain(STANDBY, end, () -> {})).isTrue();
        assertThat(pauses.get(10_001)).as("once all have asked").isEqualTo(Duration.ofMillis(50));
    }
}
