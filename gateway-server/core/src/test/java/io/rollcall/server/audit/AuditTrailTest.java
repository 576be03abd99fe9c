package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests synchronous and queued writes, including their behavior while the log is unwritable. */
class AuditTrailTest extends AuditTrailFixture {
    private static final AuditRateLimiter.Budget ZERO_BUDGET = new AuditRateLimiter.Budget(0, 0);

    @BeforeEach
    void setUp() throws Exception {
        trail.record(List.of(LogDirectory.event("first")));
    }

    private void moveFileAway() throws IOException {
        Files.move(directory.file(1), temp.resolve("away"));
    }

    private void restoreFile() throws IOException {
        Files.move(temp.resolve("away"), directory.file(1));
    }

    @Test
    void aRecordedEvent_followsPreviouslyQueuedEvents() throws Exception {
        trail.enqueue(LogDirectory.event("queued"));
        ChainHead head = trail.record(List.of(LogDirectory.event("recorded")));
        assertThat(directory.words()).containsExactly("first", "queued", "recorded");
        assertThat(directory.verify(head)).isEqualTo("ok");
    }

    @Test
    void aQueuedEvent_isWrittenByTheNextFlush() throws Exception {
        trail.enqueue(LogDirectory.event("queued"));
        assertThat(directory.words()).containsExactly("first");
        trail.flush();
        assertThat(directory.words()).containsExactly("first", "queued");
    }

    @Test
    void aLineRecordedWithACommit_staysUnforced_untilAForceOrALaterRecord() throws Exception {
        trail.recordWithCommit(List.of(LogDirectory.event("a")));
        assertThat(trail.end().unforced()).hasSize(1);
        trail.force();
        assertThat(trail.end().unforced()).isEmpty();
        ChainHead head = trail.recordWithCommit(List.of(LogDirectory.event("b")));
        assertThat(trail.end().head()).isEqualTo(head.toString());
        trail.record(List.of(LogDirectory.event("c")));
        assertThat(trail.end().unforced()).isEmpty();
        assertThat(directory.words()).containsExactly("first", "a", "b", "c");
    }

    @Test
    void aFailedForce_isRetried_evenWithoutOtherWrites() throws Exception {
        trail.recordWithCommit(List.of(LogDirectory.event("a")));
        moveFileAway();
        assertThatThrownBy(trail::force).isInstanceOf(IOException.class);
        assertThat(trail.isWritable()).isFalse();
        restoreFile();
        trail.force();
        assertThat(trail.isWritable())
                .as("writable before the retry interval has elapsed")
                .isFalse();
        clock.advance(Duration.ofSeconds(1));
        trail.force();
        assertThat(trail.isWritable()).isTrue();
        assertThat(trail.end().unforced()).isEmpty();
    }

    @Test
    void afterAFailure_theFirstLinesAreForced() throws Exception {
        moveFileAway();
        assertThatThrownBy(() -> trail.recordWithCommit(List.of(LogDirectory.event("refused"))))
                .isInstanceOf(IOException.class);
        restoreFile();
        trail.recordWithCommit(List.of(LogDirectory.event("a")));
        assertThat(trail.end().unforced()).isEmpty();
        trail.recordWithCommit(List.of(LogDirectory.event("b")));
        assertThat(trail.end().unforced()).hasSize(1);
    }

    @Test
    void whileUnwritable_recordThrows_andQueuedEventsAreWrittenLater() throws Exception {
        moveFileAway();
        trail.enqueue(LogDirectory.event("queued"));
        assertThatThrownBy(() -> trail.record(List.of(LogDirectory.event("refused"))))
                .isInstanceOf(IOException.class);
        trail.enqueue(LogDirectory.event("queued too"));
        assertThatThrownBy(trail::flush).isInstanceOf(IOException.class);
        assertThatThrownBy(trail::probe).isInstanceOf(IOException.class);
        restoreFile();
        trail.probe();
        assertThat(directory.words()).containsExactly("first", "queued", "queued too");
        assertThat(directory.events()).containsSubsequence("change", "resumed", "change", "change");
        trail.record(List.of(LogDirectory.event("accepted")));
        assertThat(directory.words()).endsWith("accepted");
        assertThat(directory.events()).containsOnlyOnce("resumed");
        assertThat(directory.verify()).isEqualTo("ok");
    }

    @Test
    void eventsThatOverflowTheQueue_areCounted_andTheCountIsLogged() throws Exception {
        for (int i = 0; i < AuditTrail.QUEUE_CAPACITY + 4_711; i++) {
            trail.enqueue(LogDirectory.event("note"));
        }
        assertThat(trail.lost()).isEqualTo(4_711);
        trail.flush();
        assertThat(trail.lost()).isZero();
        assertThat(directory.all())
                .filteredOn(line -> line.get("event").asText().equals("lost"))
                .singleElement()
                .satisfies(line -> assertThat(line.get("events").asInt()).isEqualTo(4_711));
        trail.close();
        assertThat(directory.words()).hasSize(1 + AuditTrail.QUEUE_CAPACITY);
    }

    @Test
    void guaranteedEvents_areWrittenFirst() throws Exception {
        moveFileAway();
        trail.enqueue(LogDirectory.event("queued"));
        trail.enqueueGuaranteed(List.of(LogDirectory.event("guaranteed")));
        restoreFile();
        trail.record(List.of(LogDirectory.event("recorded")));
        assertThat(directory.words()).containsExactly("first", "guaranteed", "queued", "recorded");
    }

    @Test
    void summaries_areWrittenByAFlush() throws Exception {
        AuditRateLimiter frozen = new AuditRateLimiter(clock, new java.util.concurrent.atomic.AtomicLong()::get);
        assertThat(frozen.tryAcquire(AuditEvent.Kind.REFUSAL, null, "X", ZERO_BUDGET))
                .isFalse();
        AuditRateLimiter advancing = new AuditRateLimiter(clock, new SteppingClock()::next);
        assertThat(advancing.tryAcquire(AuditEvent.Kind.REFUSAL, null, "X", ZERO_BUDGET))
                .isFalse();
        try (AuditTrail other = open(new LogDirectory(temp.resolve("other")), advancing)) {
            other.flush();
        }
        assertThat(new LogDirectory(temp.resolve("other")).events()).containsExactly("file-begun", "summed-up");
    }

    @Test
    void whileUnwritable_summariesKeepCounting_evenIfTheQueueIsFull() throws Exception {
        SteppingClock time = new SteppingClock();
        AuditRateLimiter advancing = new AuditRateLimiter(clock, time::next);
        LogDirectory other = new LogDirectory(temp.resolve("other"));
        try (AuditTrail failing = open(other, advancing)) {
            failing.record(List.of(LogDirectory.event("first")));
            Files.move(other.file(1), temp.resolve("away"));
            for (int i = 0; i < AuditTrail.QUEUE_CAPACITY + 1; i++) {
                failing.enqueue(LogDirectory.event("note"));
            }
            for (int outage = 0; outage < 3; outage++) {
                assertThatThrownBy(failing::flush).isInstanceOf(IOException.class);
                assertThat(advancing.tryAcquire(AuditEvent.Kind.REFUSAL, null, "X", ZERO_BUDGET))
                        .isFalse();
            }
            Files.move(temp.resolve("away"), other.file(1));
        }
        assertThat(other.all())
                .filteredOn(line -> line.get("event").asText().equals("summed-up"))
                .singleElement()
                .satisfies(line -> assertThat(line.get("count").asInt()).isEqualTo(3));
        assertThat(other.verify()).isEqualTo("ok");
    }

    /** A monotonic clock that advances by two seconds each time it is read. */
    private static final class SteppingClock {
        private long nanos;

        long next() {
            nanos += 2_000_000_000L;
            return nanos;
        }
    }
}
