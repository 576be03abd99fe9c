package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.net.Network;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    private void start(Network client, Runnable step) {
        queue.start(new FakeSocket(client, step));
    }

    private static Network node(int number) {
        return Network.parse("10.1.0." + number);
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
        List.of("a1", "a2", "a3").forEach(name -> start(A, step(name, TURN)));
        start(B, step("b1", TURN));

        for (String expected : List.of("a1", "b1", "a2", "a3")) {
            assertThat(iterate(0)).containsExactly(expected);
        }
        assertThat(afterNextPoll).isEmpty();
    }

    @Test
    void shortSteps_shareATurn() {
        List.of("a1", "a2", "a3").forEach(name -> start(A, step(name, TURN / 2)));

        assertThat(iterate(0)).containsExactly("a1", "a2");
    }

    @Test
    void i4_aTurn_endsWithItsSlice() {
        queue.resume(A, step("started", TURN / 2));
        List.of("a1", "a2").forEach(name -> start(A, step(name, TURN / 2)));

        assertThat(iterate(0)).containsExactly("started", "a1");
    }

    @Test
    void aStartedHandshake_continuesBeforeANewOneStarts() {
        start(A, step("new", TURN));
        queue.resume(A, step("started", TURN));

        assertThat(iterate(0)).containsExactly("started");
    }

    @Test
    void i4_onABusyLoop_handshakesGetAsMuchTimeAsOtherWork_upToALimit() {
        for (int i = 0; i < 100; i++) {
            start(A, step("a", TURN));
        }

        assertThat(iterate(5 * TURN)).hasSize(5);
        assertThat(iterate(1_000 * TURN)).hasSize((int) (HandshakeQueue.MAX_SLICE_NANOS / TURN));
    }

    @Test
    void i4_eachNetwork_hasALimitOnOpenHandshakes() {
        for (int i = 0; i < HandshakeQueue.MAX_OPEN + 2; i++) {
            start(A, step("a", 0));
        }
        assertThat(iterate(0)).hasSize(HandshakeQueue.MAX_OPEN);
        assertThat(afterNextPoll).isEmpty();

        start(B, step("b", 0));
        queue.resume(A, step("started", 0));
        assertThat(iterate(TURN)).containsExactly("started", "b");

        queue.release(A);
        assertThat(iterate(0)).containsExactly("a");
    }

    /** Each handshake has two further steps, each of which arrives at the next poll. */
    @Test
    void withAnAddressPerNode_fewHandshakesAreOpenAtATime() {
        List<String> order = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            Network client = node(i);
            Runnable hello = () -> {
                now += TURN;
                queue.resume(client, step("finished", TURN));
            };
            start(client, () -> {
                step("begun", TURN).run();
                queue.resume(client, hello);
            });
        }

        while (!afterNextPoll.isEmpty()) {
            order.addAll(iterate(0));
            assertThat(Collections.frequency(order, "begun") - Collections.frequency(order, "finished"))
                    .isLessThan(5);
        }
        assertThat(order).hasSize(400);
    }

    @Test
    void i4_handshakesThatNeverEnd_doNotKeepOutANewOne() {
        for (int i = 0; i < 200; i++) {
            queue.resume(node(i), step("fragment", TURN));
        }
        start(B, step("b", TURN));

        assertThat(iterate(10 * TURN).indexOf("b")).isEqualTo(HandshakeQueue.MAX_TURNS_BETWEEN_STARTS);
    }

    @Test
    void i4_besideOneFloodingClient_itsLoadBalancerGetsWholeTurns() {
        for (int i = 0; i < 10; i++) {
            queue.resume(A, step("flood", TURN));
            start(B, step("header", TURN / 2));
        }

        assertThat(iterate(3 * TURN)).containsExactly("flood", "header", "header", "flood");
    }

    @Test
    void i4_silentClientsAtManyAddresses_doNotKeepOutAnother() {
        for (int i = 0; i < 10_000; i++) {
            start(node(i % 200), () -> {});
        }
        iterate(0);
        start(B, step("b", TURN));

        assertThat(iterate(0)).containsExactly("b");
    }

    @ParameterizedTest
    @CsvSource({"100, false, 119, 0", "100, false, 120, 100", "100, true, 1, 100", "100, true, 0, 83", "5, true, 60, 0"
    })
    void onlyUnderCongestion_oldAndDisconnectedSocketsAreRefused(
            int sockets, boolean isDisconnected, int seconds, int refused) {
        for (int i = 0; i < sockets; i++) {
            queue.start(new FakeSocket(node(i), isDisconnected, step("begun", 0), step("refused", 0)));
        }

        assertThat(iterate(Duration.ofSeconds(seconds).toNanos()))
                .hasSize(sockets)
                .filteredOn("refused"::equals)
                .hasSize(refused);
        assertThat(queue.isCongested()).isFalse();
    }

    @Test
    void aFailingStep_doesNotStopTheQueue() {
        start(A, () -> {
            throw new IllegalStateException("a bug");
        });
        assertThatThrownBy(() -> iterate(0)).hasMessage("a bug");
        start(B, step("b", TURN));

        assertThat(iterate(TURN)).containsExactly("b");
    }

    @Test
    void theQueue_isCongestedOnlyWhileManyStepsWait() {
        for (int i = 0; i <= HandshakeQueue.MAX_UNCONGESTED; i++) {
            start(A, step("a", TURN));
        }
        assertThat(queue.isCongested()).isTrue();

        iterate(0);
        assertThat(queue.isCongested()).isFalse();
    }
}
