package io.rollcall.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Whose turn it is, of streams that are names here.
 *
 * <p>Planted bugs: nobody woken; nobody's patience ever over; patience that counts the stream's own waiting.
 */
class ResponseRoomTest {
    private final AtomicLong nanos = new AtomicLong();
    private final HandTimer timer = new HandTimer(nanos::get);
    private final List<String> woken = new ArrayList<>();
    private final ResponseRoom<String> room = new ResponseRoom<>(() -> 100, woken::add, timer, nanos::get);

    private boolean send(String stream, long size) {
        boolean isAdmitted = room.admits(stream);
        if (isAdmitted) {
            room.take(stream, size);
        }
        return isAdmitted;
    }

    @Test
    void whoFindsNoRoom_waits_andIsWokenWhenAResponseHasLeft() {
        assertThat(send("a", 70)).isTrue();
        assertThat(send("b", 70)).as("there was still room").isTrue();
        assertThat(send("c", 70)).isFalse();
        assertThat(send("c", 70)).as("asked again").isFalse();
        assertThat(woken).isEmpty();
        assertThat(send("a", 70)).as("its first has left, and c was before it").isTrue();
        assertThat(woken).containsExactly("c");
        room.release("b");
        assertThat(woken).containsExactly("c", "c");
        assertThat(send("c", 70)).isTrue();
    }

    @Test
    void aStreamThatIsOver_makesRoom_andIsNotWokenAnyMore() {
        assertThat(send("a", 200)).as("the first may be larger").isTrue();
        assertThat(send("b", 1)).isFalse();
        assertThat(send("c", 1)).isFalse();
        room.close("b");
        room.close("a");
        assertThat(woken).containsExactly("c");
    }

    /** Somebody does not read: it must not keep all others from the news for ever. */
    @Test
    void whenNoneHasLeftForLong_theOthersGoOn_inTurns() {
        assertThat(send("deaf", 200)).isTrue();
        assertThat(send("b", 100)).isFalse();
        assertThat(send("c", 100)).isFalse();
        pass(ResponseRoom.PATIENCE.toNanos() - 1);
        assertThat(woken).isEmpty();
        assertThat(send("b", 100)).isFalse();
        pass(1);
        assertThat(woken).containsExactly("b", "c");
        assertThat(send("b", 100)).isTrue();
        assertThat(send("c", 100)).as("b is first").isFalse();
        room.release("deaf");
        assertThat(send("c", 100)).as("it is not counted any more").isFalse();
        room.release("b");
        assertThat(send("c", 100)).isTrue();
    }

    /** Many clients at a slow line: all at once, they would exceed what may be left unread, and be refused. */
    @Test
    void whileResponsesLeave_nobodyGoesBeforeItsTurn_howeverLongItWaits() {
        assertThat(send("a", 60)).isTrue();
        assertThat(send("b", 60)).isTrue();
        assertThat(send("last", 60)).isFalse();
        for (int i = 0; i < 5; i++) {
            pass(ResponseRoom.PATIENCE.toNanos() - 1);
            assertThat(send("last", 60)).isFalse();
            assertThat(send(i % 2 == 0 ? "a" : "b", 60))
                    .as("its response has left")
                    .isTrue();
        }
        pass(ResponseRoom.PATIENCE.toNanos());
        assertThat(send("last", 60)).isTrue();
    }

    private void pass(long time) {
        nanos.addAndGet(time);
        timer.run();
    }
}
