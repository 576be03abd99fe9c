package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteHealthTest {
    private long seconds;
    private final WriteHealth health = new WriteHealth(() -> TimeUnit.SECONDS.toNanos(seconds));

    private boolean canWriteAt(int second, boolean isWritable, long failures) {
        seconds = second;
        return health.update(isWritable, failures);
    }

    @Test
    void aRecovery_countsAfterFiveSecondsWithoutAFailure() {
        assertThat(canWriteAt(0, true, 0)).isTrue();
        assertThat(canWriteAt(1, false, 1)).isFalse();
        assertThat(canWriteAt(20, false, 1)).isFalse();
        assertThat(canWriteAt(24, true, 1)).isFalse();
        assertThat(canWriteAt(25, true, 1)).isTrue();
    }

    /** On a nearly full disk, a change can fail although the small write that follows it succeeds. */
    @Test
    void aFailureBetweenTwoChecks_counts() {
        assertThat(canWriteAt(1, true, 1)).isFalse();
    }
}
