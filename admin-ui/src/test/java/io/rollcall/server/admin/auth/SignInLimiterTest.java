package io.rollcall.server.admin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.auth.SignInLimiter.Client;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the limiter delays password guessing without delaying legitimate users. */
class SignInLimiterTest {

    private final TestTicker ticker = new TestTicker();
    private final SignInLimiter limiter = new SignInLimiter(ticker);

    @Test
    void delay_doublesWithEachFailure_upTo15Minutes() {
        Duration last = Duration.ZERO;
        for (int failure = 1; failure <= 40; failure++) {
            last = limiter.attempt(admin("192.0.2.1")).orElse(Duration.ZERO);
            ticker.advance(last);
        }
        assertThat(last).isEqualTo(Duration.ofMinutes(15));
        assertThat(limiter.attempt(admin("192.0.2.2"))).isEmpty();
    }

    /**
     * All unknown addresses share one rate limit. Verifies that an address becomes exempt from that limit once a user
     * has signed in from the address.
     */
    @Test
    void knownAddress_isNotDelayedByOthers() {
        assertThat(limiter.attempt(admin("192.0.2.1"))).isEmpty();
        limiter.succeeded(admin("192.0.2.1"));
        exhaustFirstAttempts();

        assertThat(limiter.attempt(admin("192.0.2.2"))).hasValue(Duration.ofSeconds(30));
        for (int failure = 1; failure <= 5; failure++) {
            assertThat(limiter.attempt(admin("192.0.2.1"))).isEmpty();
        }
        assertThat(limiter.attempt(admin("192.0.2.1"))).hasValue(Duration.ofSeconds(2));
    }

    /**
     * Verifies that first attempts and retries have separate rate limits, so that an attacker's repeated guesses do not
     * delay a user who signs in from a new address.
     */
    @Test
    void newAddress_isNotDelayed_byRepeatedGuessesFromOthers() {
        for (int round = 0; round < 100; round++) {
            for (int address = 0; address < 60; address++) {
                limiter.attempt(admin("198.51.100." + address));
            }
            assertThat(limiter.attempt(admin("192.0.2." + round))).isEmpty();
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
        assertThat(limiter.attempt(admin("192.0.2.1"))).hasValue(Duration.ofSeconds(30));
        ticker.advance(Duration.ofSeconds(10));
        exhaustFirstAttempts();
        assertThat(limiter.attempt(admin("192.0.2.1"))).hasValue(Duration.ofSeconds(20));
        ticker.advance(Duration.ofSeconds(20));
        exhaustFirstAttempts();
        assertThat(limiter.attempt(admin("192.0.2.1"))).isEmpty();
    }

    private int otherAddresses;

    private void exhaustFirstAttempts() {
        do {
            otherAddresses++;
        } while (limiter.attempt(admin("10.0." + otherAddresses / 250 + "." + otherAddresses % 250))
                .isEmpty());
    }

    /** Verifies that an attacker with an unlimited number of addresses can make only 500 guesses in one burst. */
    @Test
    void guessesFromManyAddresses_areBounded() {
        int guesses = 0;
        while (limiter.attempt(admin("10.1." + guesses / 250 + "." + guesses % 250))
                .isEmpty()) {
            guesses++;
        }
        assertThat(guesses).isEqualTo(500);
    }

    @Test
    void success_resetsTheFailureCount() {
        for (int failure = 1; failure <= 4; failure++) {
            limiter.attempt(admin("192.0.2.1"));
        }
        limiter.succeeded(admin("192.0.2.1"));
        for (int failure = 1; failure <= 5; failure++) {
            assertThat(limiter.attempt(admin("192.0.2.1"))).isEmpty();
        }
        assertThat(limiter.attempt(admin("192.0.2.1"))).isPresent();
    }

    @Test
    void refundedAttempt_doesNotCount() {
        for (int attempt = 1; attempt <= 20; attempt++) {
            assertThat(limiter.attempt(admin("192.0.2.1"))).isEmpty();
            limiter.refund(admin("192.0.2.1"));
        }
    }

    @Test
    void signInToAnotherAccount_clearsNoFailures() {
        Client viewer = new Client("192.0.2.1", "viewer", Optional.empty());
        int guesses = 0;
        for (int round = 0; round < 40; round++) {
            guesses += limiter.attempt(admin("192.0.2.1")).isEmpty() ? 1 : 0;
            assertThat(limiter.attempt(viewer)).isEmpty();
            limiter.succeeded(viewer);
        }
        assertThat(guesses).isEqualTo(5);
    }

    @Test
    void guessesAtManyAccounts_areLimited_butDelayNoKnownClient() {
        limiter.succeeded(admin("192.0.2.1"));
        int guesses = 0;
        for (int user = 0; user < 40; user++) {
            guesses += limiter.attempt(new Client("192.0.2.1", "user" + user, Optional.empty()))
                            .isEmpty()
                    ? 1
                    : 0;
            assertThat(limiter.attempt(admin("192.0.2.1"))).isEmpty();
            limiter.succeeded(admin("192.0.2.1"));
        }
        assertThat(guesses).isEqualTo(20);
    }

    @Test
    void signInToAnotherAccount_givesNoExemptionFromTheSharedLimit() {
        limiter.succeeded(new Client("192.0.2.1", "viewer", Optional.empty()));
        exhaustFirstAttempts();
        assertThat(limiter.attempt(admin("192.0.2.1"))).hasValue(Duration.ofSeconds(30));
    }

    private static Client admin(String network) {
        return new Client(network, "admin", Optional.empty());
    }
}
