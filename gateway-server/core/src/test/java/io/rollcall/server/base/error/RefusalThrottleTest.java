package io.rollcall.server.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the throttling of refusals with a fake clock. */
class RefusalThrottleTest {
    private static final Attributes.Key<String> TENANT = Attributes.Key.create("tenant");
    private static final Attributes ALPHA =
            Attributes.newBuilder().set(TENANT, "alpha").build();
    private static final Attributes BETA =
            Attributes.newBuilder().set(TENANT, "beta").build();

    private final TestTicker ticker = new TestTicker();
    private final List<Long> delaysMillis = new ArrayList<>();
    private final RefusalThrottle throttle = new RefusalThrottle(
            connection -> String.valueOf(connection.get(TENANT)),
            ticker,
            (_, after) -> delaysMillis.add(TimeUnit.NANOSECONDS.toMillis(after)));
    private int sent;

    private void refuse(Attributes connection, int times) {
        for (int i = 0; i < times; i++) {
            throttle.throttleCall(connection, () -> sent++);
        }
    }

    @Test
    void aBurst_isSentImmediately_andLaterRefusalsAreSpacedOut() {
        refuse(ALPHA, RefusalThrottle.BURST);
        assertThat(sent).isEqualTo(RefusalThrottle.BURST);
        refuse(ALPHA, 4);
        assertThat(sent).isEqualTo(RefusalThrottle.BURST + 1);
        assertThat(delaysMillis).containsExactly(3L, 6L, 9L);
    }

    @Test
    void tenants_areThrottledIndependently() {
        refuse(ALPHA, 10 * RefusalThrottle.BURST);
        refuse(BETA, 1);
        assertThat(sent).isEqualTo(RefusalThrottle.BURST + 2);
    }

    @Test
    void anIdleTenant_regainsItsBurst() {
        refuse(ALPHA, 2 * RefusalThrottle.BURST);
        sent = 0;
        ticker.advance(Duration.ofHours(1));
        refuse(ALPHA, 2 * RefusalThrottle.BURST);
        assertThat(sent).isEqualTo(RefusalThrottle.BURST + 1);
    }

    @Test
    void theDelay_isAtMostTenSeconds() {
        refuse(ALPHA, 10_000);
        assertThat(delaysMillis)
                .hasSizeGreaterThan(5_000)
                .allMatch(wait -> wait <= 10_000)
                .contains(10_000L);
    }

    @Test
    void theDelays_stopTenSecondsAfterAFlood() {
        refuse(ALPHA, 10_000);
        sent = 0;
        ticker.advance(Duration.ofMillis(10_010));
        refuse(ALPHA, 1);
        assertThat(sent).isEqualTo(1);
    }

    @Test
    void aRefusal_isSentBeforeTheCallersDeadline() {
        refuse(ALPHA, 7 * RefusalThrottle.BURST); // enough to delay the next refusal by ten seconds
        delaysMillis.clear();
        refuseWithin(Duration.ofSeconds(8));
        assertThat(delaysMillis)
                .singleElement()
                .satisfies(wait -> assertThat(wait).isBetween(1L, 7_900L));
    }

    /** Verifies that a client cannot evade the throttle by setting very short deadlines. */
    @Test
    void aVeryShortDeadline_doesNotShortenTheDelay() {
        refuse(ALPHA, 4 * RefusalThrottle.BURST);
        delaysMillis.clear();
        refuseWithin(Duration.ofMillis(50));
        assertThat(delaysMillis)
                .singleElement()
                .satisfies(wait -> assertThat(wait).isGreaterThan(4_000L));
    }

    private void refuseWithin(Duration deadline) {
        ScheduledExecutorService deadlines = new ScheduledThreadPoolExecutor(1);
        Deadline.Ticker frozen = new Deadline.Ticker() {
            @Override
            public long nanoTime() {
                return 0;
            }
        };
        Context.CancellableContext soon = Context.current()
                .withDeadline(Deadline.after(deadline.toNanos(), TimeUnit.NANOSECONDS, frozen), deadlines);
        try {
            soon.run(() -> refuse(ALPHA, 1));
        } finally {
            soon.cancel(null);
            deadlines.shutdownNow();
        }
    }

    @Test
    void duringShutdown_refusalsAreSentImmediately() {
        RefusalThrottle closing = new RefusalThrottle(_ -> "", ticker, (_, _) -> {
            throw new RejectedExecutionException();
        });
        for (int i = 0; i < RefusalThrottle.BURST + 10; i++) {
            closing.throttleCall(ALPHA, () -> sent++);
        }
        assertThat(sent).isEqualTo(RefusalThrottle.BURST + 10);
    }
}
