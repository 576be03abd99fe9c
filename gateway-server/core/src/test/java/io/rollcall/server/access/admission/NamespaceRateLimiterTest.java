package io.rollcall.server.access.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.RetryInfo;
import io.grpc.protobuf.StatusProto;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests a namespace's read and write rate limits with a fake clock. */
class NamespaceRateLimiterTest {
    private static final int WRITE_RATE = 10;
    private static final int READ_RATE = 100;
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Caller OPERATOR = new Caller.OperatorCaller(ALPHA, "admin");

    private final TestTicker ticker = new TestTicker();
    private final NamespaceRateLimiter rates = new NamespaceRateLimiter(
            Quotas.from(TestSettings.DEFAULTS
                    .with(Setting.QUOTA_WRITE_RATE, WRITE_RATE)
                    .with(Setting.QUOTA_READ_RATE, READ_RATE)),
            ticker,
            new Random(1));

    private int countAdmitted(int attempts) {
        return countAdmitted(OPERATOR, attempts);
    }

    private static Caller node(int id) {
        return new Caller.NodeCaller(ALPHA, new NodeId(id));
    }

    private int countAdmitted(Caller caller, int attempts) {
        int admitted = 0;
        for (int i = 0; i < attempts; i++) {
            try {
                rates.admitWrite(caller);
                admitted++;
            } catch (RefusedException e) {
                assertThat(e.refusal()).isEqualTo(Refusal.RATE_EXCEEDED);
            }
        }
        return admitted;
    }

    @Test
    void aBurst_isAdmitted_thenTheRateApplies() {
        assertThat(countAdmitted(1_000)).isEqualTo(WRITE_RATE * NamespaceRateLimiter.BURST_SECONDS);
        ticker.advance(Duration.ofSeconds(1));
        assertThat(countAdmitted(1_000)).isEqualTo(WRITE_RATE);
        ticker.advance(Duration.ofHours(1));
        assertThat(countAdmitted(1_000))
                .as("unused tokens do not accumulate beyond the burst size")
                .isEqualTo(WRITE_RATE * NamespaceRateLimiter.BURST_SECONDS);
    }

    @Test
    void writesAndReads_haveSeparateBuckets() {
        countAdmitted(1_000);
        assertThatCode(rates::admitRead).doesNotThrowAnyException();
    }

    @Test
    void afterAnHourOfRegistrationsWithLargeLists_readsResumeInAboutAMinute() {
        for (int second = 0; second < 3_600; second++) {
            ticker.advance(Duration.ofSeconds(1));
            rates.admitWrite(OPERATOR);
            rates.chargeReads(2 * READ_RATE);
        }

        ticker.advance(Duration.ofSeconds(55));
        assertThatCode(rates::admitRead).hasMessageContaining("read rate limit");
        ticker.advance(Duration.ofSeconds(10));
        assertThatCode(rates::admitRead).doesNotThrowAnyException();
    }

    @Test
    void aRefusal_includesTheLimitAndARetryDelay() throws InvalidProtocolBufferException {
        countAdmitted(WRITE_RATE * NamespaceRateLimiter.BURST_SECONDS);
        RefusedException refused = catchThrowableOfType(RefusedException.class, () -> rates.admitWrite(OPERATOR));
        assertThat(refused).hasMessageContaining("write rate limit of 10 per second");
        RetryInfo retry = null;
        for (Any detail : StatusProto.fromThrowable(RefusalStatus.of(refused)).getDetailsList()) {
            retry = detail.is(RetryInfo.class) ? detail.unpack(RetryInfo.class) : retry;
        }
        assertThat(retry).isNotNull();
        com.google.protobuf.Duration delay = retry.getRetryDelay();
        assertThat(Duration.ofSeconds(delay.getSeconds(), delay.getNanos()))
                .isBetween(Duration.ofMillis(90), Duration.ofMillis(1_200));
    }

    @Test
    void i4_aNodeOverItsOwnRate_leavesTheNamespacesRateToTheOthers() {
        countAdmitted(node(1), 1_000);
        for (int second = 0; second < 100; second++) {
            ticker.advance(Duration.ofSeconds(1));
            countAdmitted(node(1), 1_000);
            assertThat(countAdmitted(node(2 + second), WRITE_RATE - 1)).isEqualTo(WRITE_RATE - 1);
        }
    }

    @Test
    void i4_aNodeOverItsOwnRate_cannotUseUpTheReadRate_withTheListsInItsReplies() {
        countAdmitted(node(1), 1_000);
        ticker.advance(Duration.ofSeconds(NamespaceRateLimiter.BURST_SECONDS));
        countAdmitted(node(1), NamespaceRateLimiter.BURST_SECONDS);
        assertThat(rates.admitWrite(node(1))).as("the deferred refusal").isPresent();

        rates.chargeReads(READ_RATE * NamespaceRateLimiter.BURST_SECONDS / 2);
        assertThatThrownBy(() -> rates.admitWrite(node(1))).hasMessageStartingWith("this node exceeded");
        assertThat(rates.admitWrite(node(2))).isEmpty();
    }
}
