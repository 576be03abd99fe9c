package io.rollcall.server.admin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OidcLimiterTest {
    private final OidcLimiter limiter = new OidcLimiter(() -> 0);

    @Test
    void manyNetworks_shareOneLimit_thatDoesNotApplyToKnownNetworks() {
        assertThat(limiter.tryAcquire("office")).isTrue();
        limiter.signedIn("office");
        assertThat(IntStream.range(0, 1000).filter(i -> limiter.tryAcquire("network " + i)))
                .hasSize(200);
        assertThat(limiter.tryAcquire("office")).isTrue();
    }

    @Test
    void oneNetwork_cannotExhaustTheSharedLimit() {
        assertThat(IntStream.range(0, 1000).filter(_ -> limiter.tryAcquire("attacker")))
                .hasSize(20);
        assertThat(limiter.tryAcquire("office")).isTrue();
    }
}
