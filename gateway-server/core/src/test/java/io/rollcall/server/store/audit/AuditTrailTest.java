package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.audit.AuditEvent.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests synchronous and queued writes, including their behavior while the log is unwritable. */
class AuditTrailTest extends AuditTrailFixture {
    private static final AuditRateLimiter.Budget ONE_PER_HOUR = new AuditRateLimiter.Budget(1, 1.0 / 3_600);

    @BeforeEach
    void setUp() throws Exception {
        trail.record(TestLog.event("first"));
    }

    @Test
    void aRecordedEvent_followsPreviouslyQueuedEvents() throws Exception {
        trail.enqueue(TestLog.event("queued"));
        trail.record(TestLog.event("recorded"));
        assertThat(log.words()).containsExactly("first", "queued", "recorded");
        assertThat(log.verify()).isEqualTo("ok");
    }

    @Test
    void aQueuedEvent_isWrittenByTheNextFlush() throws Exception {
        trail.enqueue(TestLog.event("queued"));
        assertThat(log.words()).containsExactly("first");
        trail.flush();
        assertThat(log.words()).containsExactly("first", "queued");
    }

    @Test
    void aFailingListener_doesNotFailACommittedWrite() throws Exception {
        trail.onEvent(_ -> {
            throw new IllegalStateException("planted");
        });
        trail.record(AuditEvent.of(clock.instant(), Kind.SIGN_IN));
        assertThat(log.events()).containsExactly("change", "sign-in");
    }

    @Test
    void aFailedWrite_isRetriedAfterAPause_evenWithoutOtherWrites() throws Exception {
        log.makeUnwritable();
        assertThatThrownBy(() -> trail.record(TestLog.event("refused"))).isInstanceOf(IOException.class);
        log.makeWritable();
        trail.flushIfDue();
        assertThat(trail.isWritable()).isFalse();
        clock.advance(Duration.ofSeconds(1));
        trail.flushIfDue();
        assertThat(trail.isWritable()).isTrue();
    }

    @Test
    void whileUnwritable_recordThrows_andQueuedEventsAreWrittenLater() throws Exception {
        log.makeUnwritable();
        trail.enqueue(TestLog.event("queued"));
        assertThatThrownBy(() -> trail.record(TestLog.event("refused"))).isInstanceOf(IOException.class);
        trail.enqueue(TestLog.event("queued too"));
        assertThatThrownBy(trail::flush).isInstanceOf(IOException.class);
        assertThatThrownBy(trail::probe).isInstanceOf(IOException.class);
        log.makeWritable();
        trail.probe();
        assertThat(log.words()).containsExactly("first", "queued", "queued too");
        assertThat(log.events()).containsSubsequence("change", "resumed", "change", "change");
        trail.record(TestLog.event("accepted"));
        assertThat(log.words()).endsWith("accepted");
        assertThat(log.events()).containsOnlyOnce("resumed");
        assertThat(log.verify()).isEqualTo("ok");
    }

    @Test
    @Tag("e2e")
    void eventsThatOverflowTheQueue_areCounted_andTheCountIsLogged() throws Exception {
        for (int i = 0; i < AuditTrail.QUEUE_CAPACITY + 4_711; i++) {
            trail.enqueue(TestLog.event("note"));
        }
        assertThat(trail.lost()).isEqualTo(4_711);
        trail.flush();
        assertThat(trail.lost()).isZero();
        assertThat(log.all())
                .filteredOn(line -> line.get("event").asString().equals("dropped"))
                .singleElement()
                .satisfies(line -> assertThat(line.get("events").asInt()).isEqualTo(4_711));
        assertThat(log.words()).hasSize(1 + AuditTrail.QUEUE_CAPACITY);
    }

    @Test
    void guaranteedEvents_areWrittenFirst() throws Exception {
        log.makeUnwritable();
        trail.enqueue(TestLog.event("queued"));
        trail.enqueueGuaranteed(List.of(TestLog.event("guaranteed")));
        log.makeWritable();
        trail.record(TestLog.event("recorded"));
        assertThat(log.words()).containsExactly("first", "guaranteed", "queued", "recorded");
    }

    @Test
    @Tag("e2e")
    void whileUnwritable_summariesKeepCounting_evenIfTheQueueIsFull() throws Exception {
        log.makeUnwritable();
        for (int i = 0; i < AuditTrail.QUEUE_CAPACITY + 1; i++) {
            trail.enqueue(TestLog.event("note"));
        }
        assertThat(limiter.tryAcquire(AuditEvent.Kind.REFUSAL, null, "X", ONE_PER_HOUR))
                .isTrue();
        for (int outage = 0; outage < 3; outage++) {
            assertThatThrownBy(trail::flush).isInstanceOf(IOException.class);
            assertThat(limiter.tryAcquire(AuditEvent.Kind.REFUSAL, null, "X", ONE_PER_HOUR))
                    .isFalse();
            ticker.advance(Duration.ofSeconds(2));
        }
        log.makeWritable();
        trail.flush();
        assertThat(log.with("event", "summary"))
                .singleElement()
                .satisfies(line -> assertThat(line.get("count").asInt()).isEqualTo(3));
        assertThat(log.verify()).isEqualTo("ok");
    }
}
