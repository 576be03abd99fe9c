package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlushMonitorTest {
    private final FlushMonitor monitor = new FlushMonitor(Duration.ofSeconds(2));

    private List<Boolean> threeChecks() {
        return List.of(monitor.check(), monitor.check(), monitor.check());
    }

    @Test
    void onlyASingleFlushThatOutlastsTheTimeout_isAHang() {
        assertThat(threeChecks()).as("while idle").containsOnly(false);
        for (int flush = 0; flush < 3; flush++) {
            monitor.run(() -> assertThat(monitor.check()).isFalse());
        }
        monitor.run(() -> assertThat(threeChecks()).containsExactly(false, false, true));
        assertThat(monitor.check()).isFalse();
    }
}
