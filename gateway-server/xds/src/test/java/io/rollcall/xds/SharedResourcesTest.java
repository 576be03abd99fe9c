package io.rollcall.xds;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests how often the shared resource snapshot is refreshed, using a fake clock.
 */
class SharedResourcesTest {
    private static final long MILLISECOND = 1_000_000;

    private final AtomicLong nanos = new AtomicLong(77);
    private final ManualScheduler timer = new ManualScheduler(nanos::get);
    private final TestNamespace state = new TestNamespace();
    private final List<Long> wokenAt = new ArrayList<>();
    private boolean hasClients = true;
    private long encodingNanos;
    private final SharedResources shared =
            new SharedResources(() -> hasClients, timer, () -> nanos.getAndAdd(encodingNanos));

    private Resources resources() {
        return shared.get(state.state(), () -> wokenAt.add(nanos.get()));
    }

    private long revision() {
        return resources().revision();
    }

    private void advance(long millis) {
        nanos.addAndGet(millis * MILLISECOND);
        timer.run();
    }

    /** Encodes the endpoints, and advances the fake clock so that the encoding appears to take the given time. */
    private void encode(Resources resources, Duration time) {
        long before = nanos.get();
        encodingNanos = time.toNanos();
        assertThat(resources.contentVersion(ResourceType.ENDPOINTS, "raft", 1)).isNotEmpty();
        encodingNanos = 0;
        nanos.set(before + time.toNanos());
    }

    @Test
    void frequentChanges_areSentImmediatelyAtFirst_thenOncePerSecond() {
        List<Long> sent = new ArrayList<>();
        for (int change = 1; change <= 250; change++) { // 100 changes per second
            state.join(1 + change % 5);
            long revision = revision();
            if (sent.isEmpty() || sent.getLast() != revision) {
                sent.add(revision);
            }
            advance(10);
        }
        assertThat(sent).containsExactly(1L, 101L, 201L);
        advance(1_000);
        assertThat(revision()).as("the newest state is eventually sent").isEqualTo(250);
        assertThat(wokenAt).as("streams are woken for each postponed refresh").hasSize(3);
    }

    @Test
    void aChangeAfterAnIdleSecond_isSentImmediately() {
        assertThat(revision()).isZero();
        advance(1_000);
        state.join(1);
        assertThat(revision()).isEqualTo(1);
        assertThat(wokenAt).isEmpty();
    }

    /**
     * Simulates a race in which one thread reads the namespace state, but another thread passes a newer state to
     * {@code get()} first. The older state must not replace the newer one.
     */
    @Test
    void anOlderState_neverReplacesANewerOne() {
        var before = state.state();
        state.join(1);
        assertThat(revision()).isEqualTo(1);
        advance(2_000);
        assertThat(shared.get(before, () -> {}).revision()).isEqualTo(1);
    }

    /**
     * The refresh interval must grow with the encoding time. With a fixed interval, a snapshot that is slow to encode
     * would already be outdated when it was finished, so each stream would encode the resources again.
     */
    @Test
    void theRefreshInterval_isTenTimesTheEncodingTime() {
        state.join(1);
        encode(resources(), Duration.ofMillis(500));
        state.join(2);
        advance(4_499);
        assertThat(revision()).isEqualTo(1);
        advance(1);
        assertThat(wokenAt).hasSize(1);
        assertThat(revision()).isEqualTo(2);

        encode(resources(), Duration.ofSeconds(59));
        state.join(3);
        assertThat(revision()).isEqualTo(2);
        advance(1_000);
        assertThat(revision())
                .as("the refresh interval is capped at one minute")
                .isEqualTo(3);
    }

    @Test
    void anUnusedSnapshot_isReleased_butReconnectsCauseNoExtraEncodings() {
        Resources first = resources();
        hasClients = false;
        shared.releaseIfUnused();
        assertThat(resources())
                .as("a client that connects immediately reuses the snapshot")
                .isSameAs(first);
        advance(1_000);
        assertThat(resources()).isNotSameAs(first);
        hasClients = true;
        shared.releaseIfUnused();
        Resources used = resources();
        advance(1_000);
        assertThat(resources()).isSameAs(used);
    }
}
