package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.net.Network;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests the order of handshake steps, with a fake clock and a fake event loop. */
class HandshakeQueueTest {
    private static final Network A = Network.parse("10.0.0.1");
    private static final Network B = Network.parse("10.0.0.2");
    private static final long TURN = HandshakeQueue.TURN_NANOS;

    private final Queue<Runnable> afterNextPoll = new ArrayDeque<>();
    private final List<String> ran = new ArrayList<>();
    private long now;
    private final HandshakeQueue queue = new HandshakeQueue(afterNextPoll::add, () -> now);

    private Runnable step(String name, long nanos) {
        return () -> {
            ran.add(name);
            now += nanos;
        };
    }

    /** Simulates one iteration of the event loop, and returns the steps that ran in it. */
    private List<String> iterate(long otherWorkNanos) {
        ran.clear();
        now += otherWorkNanos;
        assertThat(afterNextPoll).hasSize(1);
        afterNextPoll.remove().run();
        return ran;
    }

    @Test
    void i4_networksTakeTurns_andTheLoopPollsItsSocketsBetweenTurns() {
        List.of("a1", "a2", "a3").forEach(name -> queue.start(A, step(name, TURN)));
        queue.start(B, step("b1", TURN));

        for (String expected : List.of("a1", "b1", "a2", "a3")) {
            assertThat(iterate(0)).containsExactly(expected);
        }
        assertThat(afterNextPoll).isEmpty();
    }

    @Test
    void shortSteps_shareATurn() {
        List.of("a1", "a2", "a3").forEach(name -> queue.start(A, step(name, TURN / 2)));

        assertThat(iterate(0)).containsExactly("a1", "a2");
    }

    @Test
    void aStartedHandshake_continuesBeforeANewOneStarts() {
        queue.start(A, step("new", TURN));
        queue.resume(A, step("started", TURN));

        assertThat(iterate(0)).containsExactly("started");
    }

    @Test
    void i4_onABusyLoop_handshakesGetAsMuchTimeAsOtherWork_upToALimit() {
        for (int i = 0; i < 100; i++) {
            queue.start(A, step("a", TURN));
        }

        assertThat(iterate(5 * TURN)).hasSize(5);
        assertThat(iterate(1_000 * TURN)).hasSize((int) (HandshakeQueue.MAX_SLICE_NANOS / TURN));
    }

    @Test
    void i4_eachNetwork_hasALimitOnOpenHandshakes() {
        for (int i = 0; i < HandshakeQueue.MAX_OPEN + 2; i++) {
            queue.start(A, step("a", 0));
        }
        assertThat(iterate(0)).hasSize(HandshakeQueue.MAX_OPEN);
        assertThat(afterNextPoll).isEmpty();

        queue.start(B, step("b", 0));
        queue.resume(A, step("started", 0));
        assertThat(iterate(TURN)).containsExactly("b", "started");

        queue.release(A);
        assertThat(iterate(0)).containsExactly("a");
    }

    @Test
    void aFailingStep_doesNotStopTheQueue() {
        queue.start(A, () -> {
            throw new IllegalStateException("a bug");
        });
        assertThatThrownBy(() -> iterate(0)).hasMessage("a bug");
        queue.start(B, step("b", TURN));

        assertThat(iterate(TURN)).containsExactly("b");
    }

    @Test
    void theQueue_isCongestedOnlyWhileManyStepsWait() {
        for (int i = 0; i <= HandshakeQueue.MAX_UNCONGESTED; i++) {
            queue.start(A, step("a", TURN));
        }
        assertThat(queue.isCongested()).isTrue();

        iterate(0);
        assertThat(queue.isCongested()).isFalse();
    }
}
