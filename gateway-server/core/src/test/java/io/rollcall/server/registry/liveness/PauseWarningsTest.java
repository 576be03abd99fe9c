package io.rollcall.server.registry.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PauseWarningsTest {
    private final TestTicker ticker = new TestTicker();
    private final PauseWarnings warnings = new PauseWarnings(Duration.ofSeconds(1));

    @Test
    void aLongPause_causesOneWarning_butShortOnesCauseNone() {
        for (int stall = 0; stall < 100; stall++) {
            assertThat(sweepAfterPause(9)).isEmpty();
        }

        assertThat(sweepAfterPause(120).orElseThrow())
                .contains("was paused or overloaded for 2 min;", "timeouts have started again");
        ticker.advance(Duration.ofHours(1));
        assertThat(sweepAfterPause(0)).isEmpty();
    }

    @Test
    void pausesWithinAMinuteOfAWarning_areReportedTogether_afterThatMinute() {
        assertThat(sweepAfterPause(10)).isPresent();
        assertThat(sweepAfterPause(20)).isEmpty();
        assertThat(sweepAfterPause(30)).isEmpty();

        ticker.advance(Duration.ofSeconds(10));
        assertThat(sweepAfterPause(0).orElseThrow()).contains("2 times, for 50 s in total");
    }

    @Test
    void theStore_isNamedOnlyIfItWasUnwritableForMostOfThePause() {
        for (int sweep = 0; sweep < 69; sweep++) {
            warnings.recordUnwritableStore();
        }
        assertThat(sweepAfterPause(70).orElseThrow()).contains("could not write to its store for 70 s");

        warnings.recordUnwritableStore();
        assertThat(sweepAfterPause(70).orElseThrow()).contains("was paused");
    }

    private Optional<String> sweepAfterPause(int seconds) {
        ticker.advance(Duration.ofSeconds(seconds));
        return warnings.recordSweep(Duration.ofSeconds(seconds), ticker.read());
    }
}
