package io.rollcall.server.base.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests when a thread is considered hung or dead, and when the process exits. The tests call {@code tick()}, the
 * watchdog's once-per-second check, directly instead of starting the watchdog thread.
 */
class WatchdogTest {
    private static final int LIMIT = 30;

    private final List<String> reports = new ArrayList<>();
    private final List<String> exits = new ArrayList<>();
    private final Watchdog watchdog = new Watchdog(
            LIMIT,
            (culprit, problem) -> reports.add(culprit.name() + " " + problem),
            Runnable::run,
            () -> exits.add("exit"));
    private final ThreadHeartbeat loop = new ThreadHeartbeat("loop");

    private void ticks(int count) {
        for (int i = 0; i < count; i++) {
            watchdog.tick();
        }
    }

    @Test
    void aHungThread_isReported_andThenTheProcessExits() {
        watchdog.watch(loop);
        loop.beat();
        ticks(1);
        ticks(LIMIT - 1);
        assertThat(reports).isEmpty();
        ticks(1);
        assertThat(reports).containsExactly("loop has made no progress for 30 s");
        ticks(Watchdog.GRACE_TICKS - 1);
        assertThat(exits).isEmpty();
        ticks(1);
        assertThat(exits).containsExactly("exit");
        assertThat(reports).as("the listener is notified only once").hasSize(1);
    }

    @Test
    void aThreadThatNeverStarted_isDetected() {
        watchdog.watch(loop);
        ticks(LIMIT);
        assertThat(reports).hasSize(1);
    }

    @Test
    void aThreadThatMakesProgress_isNotReported() {
        watchdog.watch(loop);
        for (int i = 0; i < 10; i++) {
            loop.beat();
            ticks(LIMIT - 1);
        }
        assertThat(reports).isEmpty();
        assertThat(exits).isEmpty();
    }

    @Test
    void aLongTaskThatReportsProgress_isNotReported() {
        watchdog.watch(loop);
        loop.beat();
        for (int step = 0; step < 10; step++) {
            ticks(LIMIT - 1);
            ThreadHeartbeat.reportProgress();
        }
        assertThat(reports).isEmpty();
    }

    @Test
    void aHungThreadAmongHealthyOnes_isDetected() {
        ThreadHeartbeat other = new ThreadHeartbeat("other");
        watchdog.watch(other);
        watchdog.watch(loop);
        for (int i = 0; i < LIMIT + 1; i++) {
            other.beat();
            ticks(1);
        }
        assertThat(reports).containsExactly("loop has made no progress for 30 s");
    }

    /**
     * Verifies that the watchdog does not terminate the process while a thread waits for a full or unresponsive disk
     * (D3).
     */
    @Test
    void d3_waitingForTheDisk_isNeverCountedAsAHang() {
        watchdog.watch(loop);
        loop.beat();
        ThreadHeartbeat.whileWaiting(() -> {
            ticks(3 * LIMIT);
            ThreadHeartbeat.whileWaiting(() -> ticks(3 * LIMIT));
            ticks(3 * LIMIT);
        });
        assertThat(reports).isEmpty();
        ticks(LIMIT);
        assertThat(reports).as("ticks are counted from the end of the wait").isEmpty();
        ticks(1);
        assertThat(reports).hasSize(1);
    }

    @Test
    void d3_aWaitThatThrows_clearsTheWaitingState() {
        watchdog.watch(loop);
        loop.beat();
        assertThatThrownBy(() -> ThreadHeartbeat.whileWaiting(() -> {
                    throw new IllegalStateException("disk full");
                }))
                .hasMessage("disk full");
        ticks(LIMIT + 1);
        assertThat(reports).hasSize(1);
    }

    @Test
    void anIdleThread_isNotMonitoredUntilItIsBusy() {
        watchdog.watch(loop);
        loop.markIdle();
        ticks(3 * LIMIT);
        assertThat(reports).isEmpty();
        loop.beat();
        ticks(LIMIT + 1);
        assertThat(reports).hasSize(1);
    }

    @Test
    void aTerminatedThread_isDetectedBeforeTheHangLimit() throws Exception {
        watchdog.watch(loop);
        Thread thread = new Thread(loop::beat, "short");
        thread.start();
        thread.join();
        ticks(Watchdog.DEAD_TICKS - 1);
        assertThat(reports).isEmpty();
        ticks(1);
        assertThat(reports).containsExactly("loop has terminated");
        ticks(Watchdog.GRACE_TICKS);
        assertThat(exits).containsExactly("exit");
    }

    @Test
    void aThreadThatWasReplaced_isAlive() throws Exception {
        watchdog.watch(loop);
        Thread thread = new Thread(loop::beat, "short");
        thread.start();
        thread.join();
        ticks(Watchdog.DEAD_TICKS - 1);
        loop.beat();
        ticks(Watchdog.DEAD_TICKS);
        assertThat(reports).isEmpty();
    }

    /**
     * The problem that makes a thread hang may also block the watchdog's listener, so the process must exit even if the
     * listener never runs.
     */
    @Test
    void theProcessExits_evenIfTheListenerNeverRuns() {
        Watchdog withBlockedListener =
                new Watchdog(1, (_, problem) -> reports.add(problem), _ -> {}, () -> exits.add("exit"));
        withBlockedListener.watch(loop);
        for (int i = 0; i < 1 + Watchdog.GRACE_TICKS; i++) {
            withBlockedListener.tick();
        }
        assertThat(reports).isEmpty();
        assertThat(exits).containsExactly("exit");
    }

    @Test
    void anUnwatchedThread_isNotReported() {
        watchdog.watch(loop);
        watchdog.unwatch(loop);
        ticks(3 * LIMIT);
        assertThat(reports).isEmpty();
    }

    @Test
    void aLimitOfZero_isRejected() {
        assertThatThrownBy(() -> new Watchdog(0, (_, _) -> {}, Runnable::run, () -> {}))
                .hasMessage("watchdog limit: 0 ticks (expected: 1 or more)");
    }
}
