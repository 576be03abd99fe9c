package io.rollcall.server.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.Bucket;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenBucketsTest {
    @ParameterizedTest
    @ValueSource(longs = {0, -1_000_000_000, Long.MAX_VALUE - 5})
    void aBucket_refillsContinuously_whereverTheTickerStarts(long start) {
        TestTicker ticker = new TestTicker(start);
        Bucket bucket = TokenBuckets.of(30, 10, Duration.ofSeconds(1), ticker);
        assertThat(bucket.tryConsumeAsMuchAsPossible()).isEqualTo(30);
        ticker.advance(Duration.ofMillis(250));
        assertThat(bucket.tryConsumeAsMuchAsPossible()).isEqualTo(2);
    }
}
