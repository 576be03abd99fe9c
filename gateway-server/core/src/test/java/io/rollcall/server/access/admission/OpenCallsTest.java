package io.rollcall.server.access.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests the exact boundary of each quota on open calls, to catch off-by-one errors. */
class OpenCallsTest {
    private static final int MAX_CALLS = 2;
    private static final int MAX_CALL_BYTES = 10 * OpenCalls.CALL_BYTES;
    private static final int MAX_BUFFERED_BYTES = 1_000;
    private static final Quotas QUOTAS = Quotas.from(TestSettings.DEFAULTS
            .with(Setting.QUOTA_CALLS, MAX_CALLS)
            .with(Setting.QUOTA_CALL_MEMORY, (long) MAX_CALL_BYTES)
            .with(Setting.QUOTA_BUFFERED_BYTES, (long) MAX_BUFFERED_BYTES));

    private final OpenCalls calls = new OpenCalls();

    private static void assertRefused(Refusal reason, ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(RefusedException.class, refused -> assertThat(refused.refusal())
                        .isEqualTo(reason));
    }

    @Test
    void calls_areAdmittedUpToTheQuota() {
        calls.begin(0, QUOTAS);
        assertThatCode(() -> calls.begin(0, QUOTAS)).doesNotThrowAnyException();
        assertRefused(Refusal.TOO_MANY_CALLS, () -> calls.begin(0, QUOTAS));
    }

    @Test
    void callMemory_canReachTheQuota_andARefusedCallHoldsNothing() {
        int maxHeaderBytes = MAX_CALL_BYTES - OpenCalls.CALL_BYTES;
        assertRefused(Refusal.TOO_MUCH_CALL_MEMORY, () -> calls.begin(maxHeaderBytes + 1, QUOTAS));
        assertThatCode(() -> calls.begin(maxHeaderBytes, QUOTAS)).doesNotThrowAnyException();
    }

    @Test
    void bufferedBytes_canReachTheQuota_andARefusedMessageHoldsNothing() {
        calls.reserveReply(1, QUOTAS);
        assertRefused(Refusal.RESPONSE_BUFFER_FULL, () -> calls.reserveReply(MAX_BUFFERED_BYTES, QUOTAS));
        assertRefused(Refusal.REQUEST_BUFFER_FULL, () -> calls.reserveRequest(MAX_BUFFERED_BYTES, QUOTAS));
        assertThatCode(() -> calls.reserveRequest(MAX_BUFFERED_BYTES - 1, QUOTAS))
                .doesNotThrowAnyException();
    }
}
