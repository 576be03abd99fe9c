package io.rollcall.server.access.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.v1.GatewayServiceGrpc;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a stream's queued messages count against the quotas. */
class CountedStreamTest {
    private static final int MAX_BUFFERED_BYTES = 10_000;
    private static final Quotas QUOTAS =
            TestQuotas.withCallLimits(TestSettings.DEFAULTS, 10, 1L << 20, MAX_BUFFERED_BYTES);

    private final OpenCalls calls = new OpenCalls(TestQuotas.unlimitedBudget().of(new NamespaceName("alpha")));

    /** A fake transport that queues messages while the client is stalled. */
    private static final class Transport extends ServerCall<Object, Object> {
        private final List<Status> closes = new ArrayList<>();
        private int sent;
        private boolean isStalled = true;
        private int threshold;

        @Override
        public boolean isReady() {
            return !isStalled || sent == 0;
        }

        @Override
        public void setOnReadyThreshold(int bytes) {
            threshold = bytes;
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(Object message) {
            sent++;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closes.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        @SuppressWarnings({"unchecked", "rawtypes"})
        public MethodDescriptor<Object, Object> getMethodDescriptor() {
            return (MethodDescriptor) GatewayServiceGrpc.getWatchNodesMethod();
        }

        boolean isRefused() {
            return closes.stream()
                    .anyMatch(status -> status.getCause() instanceof RefusedException refused
                            && refused.refusal() == Refusal.RESPONSE_BUFFER_FULL);
        }
    }

    private static final class Bytes extends ByteArrayInputStream implements KnownLength {
        Bytes(int count) {
            super(new byte[count]);
        }
    }

    private CountedStream<Object, Object> streamOn(Transport transport) {
        return CountedStream.of(transport, 0, calls, QUOTAS);
    }

    /** Asserts that the entire buffer quota is available. */
    private void assertNothingHeld() {
        Transport probe = new Transport();
        CountedStream<Object, Object> stream = streamOn(probe);
        stream.sendMessage(new Bytes(CountedStream.SMALL_BYTES));
        stream.sendMessage(new Bytes(MAX_BUFFERED_BYTES - CountedStream.SMALL_BYTES - 10));
        assertThat(probe.isRefused()).isFalse();
        stream.onClosed();
    }

    @ParameterizedTest
    @CsvSource({"1000000000, 100000", "8000000, 1000000000"})
    void w3_messagesWithinTheirLimit_areNeverRefused_byTheQuotaOrTheBudget(long heapBytes, int quotaBytes) {
        OpenCalls shared = new OpenCalls(new GatewayBudget(heapBytes, 1).of(new NamespaceName("alpha")));
        Quotas quotas = TestQuotas.withCallLimits(TestSettings.DEFAULTS, 1_000, 1L << 30, quotaBytes);
        Transport stalled = new Transport();
        List<CountedStream<Object, Object>> streams = Stream.generate(
                        () -> CountedStream.of(stalled, 0, shared, quotas))
                .limit(100)
                .toList();
        List<Integer> limits = new ArrayList<>();
        for (CountedStream<Object, Object> stream : streams) {
            int limit = stream.messageLimit(16_000);
            limits.add(limit);
            stream.sendMessage(new Bytes(limit));
        }
        assertThat(stalled.closes).isEmpty();
        assertThat(limits).startsWith(16_000).endsWith(1_019);
    }

    @Test
    void aStream_isReadyOnlyWhileNothingIsQueued() {
        Transport transport = new Transport();
        streamOn(transport);
        assertThat(transport.threshold).isEqualTo(1);
    }

    /**
     * Unlike other streams, a heartbeat stream stays ready while a few bytes are queued, so that several replies can be
     * flushed together.
     */
    @Test
    void aHeartbeatStream_isReady_whileItsQueueIsSmall() {
        Transport transport = new Transport();
        CountedStream.ofHeartbeats(transport, 0, calls, QUOTAS);
        assertThat(transport.threshold).isEqualTo(CountedStream.SMALL_BYTES);
    }

    @Test
    void queuedMessages_count_andAStreamOverTheQuotaIsRefused() {
        Transport first = new Transport();
        streamOn(first).sendMessage(new Bytes(6_000));
        Transport second = new Transport();
        streamOn(second).sendMessage(new Bytes(6_000));
        assertThat(first.closes).isEmpty();
        assertThat(second.sent).isZero();
        assertThat(second.isRefused()).isTrue();
    }

    @Test
    void deliveredMessages_areReleased_onTheReadyCallbackOrTheNextSend() {
        Transport notified = new Transport();
        CountedStream<Object, Object> stream = streamOn(notified);
        stream.sendMessage(new Bytes(6_000));
        notified.isStalled = false;
        stream.onTransportReady();
        Transport polled = new Transport();
        polled.isStalled = false;
        CountedStream<Object, Object> another = streamOn(polled);
        for (int i = 0; i < 5; i++) {
            another.sendMessage(new Bytes(6_000));
        }
        assertThat(polled.sent).isEqualTo(5);
        another.onTransportReady();
        assertNothingHeld();
    }

    /**
     * Simulates an onReady callback that gRPC scheduled before the latest message was queued. That message has not been
     * sent yet, so it must still count against the quota after the callback.
     */
    @Test
    void aStaleReadyCallback_doesNotReleaseQueuedMessages() {
        Transport stalled = new Transport();
        CountedStream<Object, Object> stream = streamOn(stalled);
        stream.sendMessage(new Bytes(6_000));
        stream.onTransportReady();
        Transport second = new Transport();
        streamOn(second).sendMessage(new Bytes(6_000));
        assertThat(second.isRefused()).isTrue();
    }

    @Test
    void smallMessages_areNotCounted_untilTheyAccumulate() {
        streamOn(new Transport()).sendMessage(new Bytes(MAX_BUFFERED_BYTES - 100));
        Transport heartbeats = new Transport();
        CountedStream<Object, Object> stream = streamOn(heartbeats);
        for (int i = 0; i < 10; i++) {
            stream.sendMessage(new Bytes(60));
        }
        assertThat(heartbeats.closes).isEmpty();
        for (int i = 0; i < 10; i++) {
            stream.sendMessage(new Bytes(60));
        }
        assertThat(heartbeats.isRefused()).isTrue();
    }

    /**
     * A message counts against the buffer quota only if its size, including gRPC's five-byte prefix, exceeds
     * {@code SMALL_BYTES}. The largest payload that does not count is therefore five bytes smaller than that threshold.
     */
    @Test
    void aMessage_isCounted_onlyAboveTheThreshold() {
        streamOn(new Transport()).sendMessage(new Bytes(MAX_BUFFERED_BYTES - 100));
        Transport small = new Transport();
        streamOn(small).sendMessage(new Bytes(CountedStream.SMALL_BYTES - 5));
        assertThat(small.closes).isEmpty();
        Transport large = new Transport();
        streamOn(large).sendMessage(new Bytes(CountedStream.SMALL_BYTES - 4));
        assertThat(large.isRefused()).isTrue();
    }

    @Test
    void aClosedStream_releasesItsQuota_andDoesNotCountLaterMessages() {
        CountedStream<Object, Object> stream = streamOn(new Transport());
        stream.sendMessage(new Bytes(6_000));
        stream.onClosed();
        stream.sendMessage(new Bytes(9_000));
        assertNothingHeld();
    }

    @Test
    void retainedMemory_counts_untilItIsReducedOrTheStreamCloses() {
        CountedStream<Object, Object> stream = streamOn(new Transport());
        long fixed = calls.usage().heldBytes();
        stream.setRetainedBytes(3_000);
        stream.setRetainedBytes(2_000);
        assertThat(calls.usage().heldBytes()).isEqualTo(fixed + 2_000);
        long tooMuch = QUOTAS.callMemory();
        assertThatThrownBy(() -> stream.setRetainedBytes(tooMuch))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MUCH_CALL_MEMORY));
        assertThat(calls.usage().heldBytes())
                .as("retained bytes after the refusal")
                .isEqualTo(fixed + 2_000);
        stream.onClosed();
        stream.setRetainedBytes(1_000);
        assertThat(calls.usage().heldBytes()).isZero();
    }
}
