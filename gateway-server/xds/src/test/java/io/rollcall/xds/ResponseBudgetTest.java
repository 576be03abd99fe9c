package io.rollcall.xds;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.ManualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests how xDS streams take turns sending responses once too many bytes are in flight. The tests use strings in place
 * of real streams.
 */
class ResponseBudgetTest {
    private final AtomicLong nanos = new AtomicLong();
    private final ManualScheduler timer = new ManualScheduler(nanos::get);
    private final List<String> woken = new ArrayList<>();
    private final ResponseBudget<String> budget = new ResponseBudget<>(() -> 100, woken::add, timer, nanos::get);

    private boolean send(String stream, long size) {
        boolean isAdmitted = budget.tryAdmit(stream);
        if (isAdmitted) {
            budget.reserve(stream, size);
        }
        return isAdmitted;
    }

    @Test
    void aStreamOverBudget_waits_andIsWokenWhenAResponseIsFlushed() {
        assertThat(send("a", 70)).isTrue();
        assertThat(send("b", 70)).as("the budget was not yet exhausted").isTrue();
        assertThat(send("c", 70)).isFalse();
        assertThat(send("c", 70)).as("a retry is also denied").isFalse();
        assertThat(woken).isEmpty();
        assertThat(send("a", 70))
                .as("sending again releases the previous response of stream a, which wakes stream c")
                .isTrue();
        assertThat(woken).containsExactly("c");
        budget.release("b");
        assertThat(woken).containsExactly("c", "c");
        assertThat(send("c", 70)).isTrue();
    }

    @Test
    void aClosedStream_releasesItsBytes_andIsNotWoken() {
        assertThat(send("a", 200)).as("a single response may exceed the budget").isTrue();
        assertThat(send("b", 1)).isFalse();
        assertThat(send("c", 1)).isFalse();
        budget.close("b");
        budget.close("a");
        assertThat(woken).containsExactly("c");
    }

    /** A client that stops reading must not block updates to the other clients indefinitely. */
    @Test
    void afterTheStallTimeout_waitingStreamsProceedInTurn() {
        assertThat(send("stalled", 200)).isTrue();
        assertThat(send("b", 100)).isFalse();
        assertThat(send("c", 100)).isFalse();
        advance(ResponseBudget.STALL_TIMEOUT.toNanos() - 1);
        assertThat(woken).isEmpty();
        assertThat(send("b", 100)).isFalse();
        advance(1);
        assertThat(woken).containsExactly("b", "c");
        assertThat(send("b", 100)).isTrue();
        assertThat(send("c", 100)).as("stream b has used up the budget").isFalse();
        budget.release("stalled");
        assertThat(send("c", 100))
                .as("the stalled response was no longer counted, so releasing it frees nothing")
                .isFalse();
        budget.release("b");
        assertThat(send("c", 100)).isTrue();
    }

    /**
     * Verifies that the stall timeout restarts whenever any stream makes progress. A timeout measured from when a
     * stream began to wait could fire while slow clients are still reading. The waiting streams would send their
     * responses too early, exceed the quota of buffered bytes, and be refused.
     */
    @Test
    void whileResponsesAreFlushed_theStallTimeoutDoesNotFire() {
        assertThat(send("a", 60)).isTrue();
        assertThat(send("b", 60)).isTrue();
        assertThat(send("last", 60)).isFalse();
        for (int i = 0; i < 5; i++) {
            advance(ResponseBudget.STALL_TIMEOUT.toNanos() - 1);
            assertThat(send("last", 60)).isFalse();
            assertThat(send(i % 2 == 0 ? "a" : "b", 60))
                    .as("the stream's previous response was flushed")
                    .isTrue();
        }
        advance(ResponseBudget.STALL_TIMEOUT.toNanos());
        assertThat(send("last", 60)).isTrue();
    }

    private void advance(long elapsedNanos) {
        nanos.addAndGet(elapsedNanos);
        timer.run();
    }
}
