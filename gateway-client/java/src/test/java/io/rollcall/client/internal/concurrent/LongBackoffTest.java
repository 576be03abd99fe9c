package io.rollcall.client.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.rollcall.client.GatewayException;
import io.rollcall.client.ManualScheduler;
import io.rollcall.client.internal.connection.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests the long backoff, which the client uses after a failure that retrying alone cannot fix, such as a refused
 * token.
 */
class LongBackoffTest {
    private static final GatewayException REFUSAL = Failures.from(Status.UNAUTHENTICATED);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicInteger attempts = new AtomicInteger();
    private List<String> stamps = List.of("first");
    private final LongBackoff backoff = new LongBackoff(scheduler, new Random(1), () -> stamps);

    @Test
    void delay_isBetween15And30Seconds() {
        for (int i = 1; i <= 20; i++) {
            long start = scheduler.nanoTime();
            backoff.schedule(LongBackoff.MAX_DELAY, REFUSAL, stamps, attempts::incrementAndGet);
            while (attempts.get() < i) {
                scheduler.runNext();
            }
            assertThat(Duration.ofNanos(scheduler.nanoTime() - start))
                    .isBetween(Duration.ofSeconds(15), Duration.ofSeconds(30));
        }
    }

    @Test
    void delay_isCutShort_whenAFileChanges() {
        backoff.schedule(LongBackoff.MAX_DELAY, REFUSAL, stamps, attempts::incrementAndGet);
        for (int i = 0; i < 10; i++) {
            scheduler.runNext();
        }
        assertThat(attempts).hasValue(0);
        stamps = List.of("second");
        scheduler.runNext();
        assertThat(attempts).hasValue(1);
        assertThat(Duration.ofNanos(scheduler.nanoTime())).isLessThan(Duration.ofSeconds(15));
    }
}
