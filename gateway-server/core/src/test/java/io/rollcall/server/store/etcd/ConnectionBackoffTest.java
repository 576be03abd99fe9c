package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConnectionBackoffTest {
    private long millis;

    private final ConnectionBackoff backoff = new ConnectionBackoff(new Ticker() {
        @Override
        public long read() {
            return TimeUnit.MILLISECONDS.toNanos(millis);
        }
    });

    /** Asks once per millisecond for eight seconds, and returns when an attempt was permitted. */
    private List<Long> outage() {
        List<Long> permitted = new ArrayList<>();
        for (long elapsed = 0; elapsed < 8_000; elapsed++, millis++) {
            if (backoff.tryAttempt()) {
                permitted.add(elapsed);
            }
        }
        return permitted;
    }

    @Test
    void attempts_slowDownToOneInTwoSeconds_andAreQuickAgainInTheNextOutage() {
        List<Long> expected = List.of(0L, 1L, 2L, 252L, 752L, 1_752L, 3_752L, 5_752L, 7_752L);
        assertThat(outage()).isEqualTo(expected);
        millis += 5_000;
        assertThat(outage()).isEqualTo(expected);
    }
}
