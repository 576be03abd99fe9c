package io.rollcall.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * How often the clients of a namespace are sent something new, by a time that the test moves.
 *
 * <p>Planted bugs: renewed with each change; an older state after a newer one; a second between two renewals, however long
 * the encoding took; dropped with the last client.
 */
class SharedResourcesTest {
    private static final long MILLISECOND = 1_000_000;

    private final AtomicLong nanos = new AtomicLong(77);
    private final HandTimer timer = new HandTimer(nanos::get);
    private final TestNamespace state = new TestNamespace();
    private final List<Long> wokenAt = new ArrayList<>();
    private boolean isUsed = true;
    private long encodingTakes;
    private final SharedResources shared =
            new SharedResources(() -> isUsed, timer, () -> nanos.getAndAdd(encodingTakes));

    private Resources resources() {
        return shared.get(state.state(), () -> wokenAt.add(nanos.get()));
    }

    private long revision() {
        return resources().revision();
    }

    private void pass(long millis) {
        nanos.addAndGet(millis * MILLISECOND);
        timer.run();
    }

    /** The clock is read when it begins and when it ends. */
    private void encode(Resources resources, Duration time) {
        long before = nanos.get();
        encodingTakes = time.toNanos();
        assertThat(resources.content(ResourceType.ENDPOINTS, "raft", 1)).isNotEmpty();
        encodingTakes = 0;
        nanos.set(before + time.toNanos());
    }

    @Test
    void ofManyChanges_theFirstIsSentAtOnce_andTheLatestOnceASecond() {
        List<Long> sent = new ArrayList<>();
        for (int change = 1; change <= 250; change++) { // a hundred a second
            state.join(1 + change % 5);
            long revision = revision();
            if (sent.isEmpty() || sent.get(sent.size() - 1) != revision) {
                sent.add(revision);
            }
            pass(10);
        }
        assertThat(sent).containsExactly(1L, 101L, 201L);
        pass(1_000);
        assertThat(revision()).as("the newest state comes last").isEqualTo(250);
        assertThat(wokenAt).as("nobody else would ask").hasSize(3);
    }

    @Test
    void aChangeAfterAQuietSecond_isSentAtOnce() {
        assertThat(revision()).isZero();
        pass(1_000);
        state.join(1);
        assertThat(revision()).isEqualTo(1);
        assertThat(wokenAt).isEmpty();
    }

    /** Two threads may have read the state one after the other, and ask in the other order. */
    @Test
    void nobodyIsSentAnOlderState() {
        var before = state.state();
        state.join(1);
        assertThat(revision()).isEqualTo(1);
        pass(2_000);
        assertThat(shared.get(before, () -> {}).revision()).isEqualTo(1);
    }

    /** Otherwise each stream would find the resources outdated and encode all of them again. */
    @Test
    void afterALongEncoding_theNextIsDueTenTimesAsLongAfterIt() {
        state.join(1);
        encode(resources(), Duration.ofMillis(500));
        state.join(2);
        pass(4_499);
        assertThat(revision()).isEqualTo(1);
        pass(1);
        assertThat(wokenAt).hasSize(1);
        assertThat(revision()).isEqualTo(2);

        encode(resources(), Duration.ofSeconds(59));
        state.join(3);
        assertThat(revision()).isEqualTo(2);
        pass(1_000);
        assertThat(revision()).as("a minute later at the latest").isEqualTo(3);
    }

    @Test
    void withoutClients_nothingIsKept_butClientsThatComeAndGoCauseNoMoreEncodings() {
        Resources first = resources();
        isUsed = false;
        shared.releaseIfUnused();
        assertThat(resources()).as("another client, at once").isSameAs(first);
        pass(1_000);
        assertThat(resources()).isNotSameAs(first);
        isUsed = true;
        shared.releaseIfUnused();
        Resources used = resources();
        pass(1_000);
        assertThat(resources()).isSameAs(used);
    }
}
