package io.rollcall.server.base.reload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HangUpSignalTest {
    private final HangUpSignal signal = new HangUpSignal();
    private final List<String> actions = new ArrayList<>();

    @Test
    void earlySignals_runTheActionOnce_whenItIsSet() {
        signal.handleSignal();
        signal.handleSignal();
        signal.setAction(() -> actions.add("reload"));
        assertThat(actions).hasSize(1);
        signal.handleSignal();
        assertThat(actions).hasSize(2);
    }

    @Test
    void withoutASignal_theActionDoesNotRun() {
        signal.setAction(() -> actions.add("reload"));
        assertThat(actions).isEmpty();
    }
}
