package io.rollcall.server.access.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exact boundary of each quota on open calls, to catch off-by-one errors. */
class OpenCallsTest {
    private static final int MAX_CALLS = 2;
    private static final int MAX_CALL_BYTES = 10 * OpenCalls.CALL_BYTES;
    private static final int MAX_BUFFERED_BYTES = 1_000;
    private static final Quotas QUOTAS =
            TestQuotas.withCallLimits(TestSettings.DEFAULTS, MAX_CALLS, MAX_CALL_BYTES, MAX_BUFFERED_BYTES);

    private final OpenCalls calls = new OpenCalls(TestQuotas.unlimitedBudget().of(new NamespaceName("alpha")));

    private static void assertRefused(Refusal reason, ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(reason));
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
        assertRefused(Refusal.REQUEST_BUFFER_FULL, () -> calls.reserveRequest(MAX_BUFFERED_BYTES, 4, QUOTAS));
        assertThatCode(() -> calls.reserveRequest(MAX_BUFFERED_BYTES - 1, 4, QUOTAS))
                .doesNotThrowAnyException();
    }

    @Test
    void i4_afterEachKindOfRefusal_theWholeBudgetIsReturned() {
        GatewayBudget budget = new GatewayBudget(1 << 20, 1);
        OpenCalls limited = new OpenCalls(budget.of(new NamespaceName("alpha")));
        limited.begin(100, QUOTAS);
        limited.addRetainedBytes(10, QUOTAS);
        limited.reserveReply(20, QUOTAS);
        limited.reserveRequest(30, 4, QUOTAS);

        assertRefused(Refusal.TOO_MUCH_CALL_MEMORY, () -> limited.begin(MAX_CALL_BYTES, QUOTAS));
        assertRefused(Refusal.TOO_MUCH_CALL_MEMORY, () -> limited.addRetainedBytes(MAX_CALL_BYTES, QUOTAS));
        assertRefused(Refusal.RESPONSE_BUFFER_FULL, () -> limited.reserveReply(MAX_BUFFERED_BYTES, QUOTAS));
        assertRefused(Refusal.REQUEST_BUFFER_FULL, () -> limited.reserveRequest(MAX_BUFFERED_BYTES, 4, QUOTAS));
        limited.begin(0, QUOTAS);
        assertRefused(Refusal.TOO_MANY_CALLS, () -> limited.begin(0, QUOTAS));

        Quotas generous = Quotas.from(TestSettings.DEFAULTS);
        int tooMuch = (int) budget.memory().capacity();
        assertRefused(Refusal.MEMORY_BUDGET_EXHAUSTED, () -> limited.begin(tooMuch, generous));
        assertRefused(Refusal.MEMORY_BUDGET_EXHAUSTED, () -> limited.addRetainedBytes(tooMuch, generous));
        assertRefused(Refusal.MEMORY_BUDGET_EXHAUSTED, () -> limited.reserveReply(tooMuch, generous));
        assertRefused(Refusal.MEMORY_BUDGET_EXHAUSTED, () -> limited.reserveRequest(tooMuch, 4, generous));

        limited.releaseRequest(30, 4);
        limited.releaseReply(20);
        limited.addRetainedBytes(-10, QUOTAS);
        limited.end(100);
        limited.end(0);
        assertThat(limited.usage()).isEqualTo(new OpenCalls.Usage(0, 0, 0));
        assertThat(budget.memory().claimed()).isZero();

        // A claim is never negative, so only a new call shows that nothing was released twice.
        limited.begin(0, QUOTAS);
        assertThat(budget.memory().claimed()).isEqualTo(OpenCalls.CALL_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"1, 16000, 128000", "100, 1, 51200"})
    void i4_aPartialRequest_isChargedAsDirectMemory(int fragments, int bytes, long charge) {
        GatewayBudget budget = new GatewayBudget(1 << 30, 1);
        InboundBuffering.RequestTracer request = new InboundBuffering.RequestTracer();
        request.startCounting(new OpenCalls(budget.of("alpha")), Quotas.from(TestSettings.DEFAULTS), true, _ -> {});

        IntStream.range(0, fragments).forEach(_ -> request.inboundWireSize(bytes));
        assertThat(budget.memory().claimed()).isEqualTo(charge);
        long size = (long) fragments * bytes;
        request.inboundMessageRead(0, size, size);
        assertThat(budget.memory().claimed()).isEqualTo(size * InboundBuffering.MEMORY_EXPANSION_FACTOR);
        request.onDelivered();
        assertThat(budget.memory().claimed()).isZero();
    }
}
