package io.rollcall.adminui.signin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.adminui.TestTicker;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that the limiter delays password guessing without delaying legitimate users. */
class SignInLimiterTest {

    private final TestTicker ticker = new TestTicker();
    private final SignInLimiter limiter = new SignInLimiter(ticker);

    @Test
    void delay_doublesWithEachFailure_upTo15Minutes() {
        Duration last = Duration.ZERO;
        for (int failure = 1; failure <= 40; failure++) {
            last = limiter.attempt("192.0.2.1").orElse(Duration.ZERO);
            ticker.advance(last);
        }
        assertThat(last).isEqualTo(Duration.ofMinutes(15));
        assertThat(limiter.attempt("192.0.2.2")).isEmpty();
    }

    /**
     * All unknown addresses share one rate limit. Verifies that an address becomes exempt from that limit once a user
     * has signed in from the address.
     */
    @Test
    void knownAddress_isNotDelayedByOthers() {
        assertThat(limiter.attempt("192.0.2.1")).isEmpty();
        limiter.succeeded("192.0.2.1");
        exhaustFirstAttempts();

        assertThat(limiter.attempt("192.0.2.2")).hasValue(Duration.ofSeconds(30));
        for (int failure = 1; failure <= 5; failure++) {
            assertThat(limiter.attempt("192.0.2.1")).isEmpty();
        }
        assertThat(limiter.attempt("192.0.2.1")).hasValue(Duration.ofSeconds(2));
    }

    /**
     * Verifies that first attempts and retries have separate rate limits, so that an attacker's repeated guesses do not
     * delay a user who signs in from a new address.
     */
    @Test
    void newAddress_isNotDelayed_byRepeatedGuessesFromOthers() {
        for (int round = 0; round < 100; round++) {
            for (int address = 0; address < 60; address++) {
                limiter.attempt("198.51.100." + address);
            }
            assertThat(limiter.attempt("192.0.2." + round)).isEmpty();
            ticker.advance(Duration.ofSeconds(1));
        }
    }

    /**
     * Verifies that a client is allowed an attempt once its 30-second delay has elapsed, even if other addresses keep
     * exhausting the shared rate limit.
     */
    @Test
    void newAddress_isAllowedAfter30Seconds_regardlessOfOthers() {
        exhaustFirstAttempts();
        assertThat(limiter.attempt("192.0.2.1")).hasValue(Duration.ofSeconds(30));
        ticker.advance(Duration.ofSeconds(10));
        exhaustFirstAttempts();
        assertThat(limiter.attempt("192.0.2.1")).hasValue(Duration.ofSeconds(20));
        ticker.advance(Duration.ofSeconds(20));
        exhaustFirstAttempts();
        assertThat(limiter.attempt("192.0.2.1")).isEmpty();
    }

    private int otherAddresses;

    private void exhaustFirstAttempts() {
        do {
            otherAddresses++;
        } while (limiter.attempt("10.0." + otherAddresses / 250 + "." + otherAddresses % 250)
                .isEmpty());
    }

    /** Verifies that an attacker with an unlimited number of addresses can make only 500 guesses in one burst. */
    @Test
    void guessesFromManyAddresses_areBounded() {
        int guesses = 0;
        while (limiter.attempt("10.1." + guesses / 250 + "." + guesses % 250).isEmpty()) {
            guesses++;
        }
        assertThat(guesses).isEqualTo(500);
    }

    @Test
    void success_resetsTheFailureCount() {
        for (int failure = 1; failure <= 4; failure++) {
            limiter.attempt("192.0.2.1");
        }
        limiter.succeeded("192.0.2.1");
        for (int failure = 1; failure <= 5; failure++) {
            assertThat(limiter.attempt("192.0.2.1")).isEmpty();
        }
        assertThat(limiter.attempt("192.0.2.1")).isPresent();
    }

    @Test
    void refundedAttempt_doesNotCount() {
        for (int attempt = 1; attempt <= 20; attempt++) {
            assertThat(limiter.attempt("192.0.2.1")).isEmpty();
            limiter.refund("192.0.2.1");
        }
    }
}
