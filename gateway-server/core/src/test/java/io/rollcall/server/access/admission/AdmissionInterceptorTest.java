package io.rollcall.server.access.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRuntime;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.NodeInfo;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Tests the rate limits and the quotas on a namespace's open calls. */
class AdmissionInterceptorTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final int MAX_CALLS = 3;
    private static final int MAX_CALL_BYTES = 5 * OpenCalls.CALL_BYTES;
    private static final int MAX_BUFFERED_BYTES = 1_000;
    private static final int READ_RATE = 10;

    private static final int WRITE_RATE = 1;
    private static final int MAX_HEADER_BYTES = 1_024;
    private static final Settings QUOTAS =
            TestSettings.DEFAULTS.with(Setting.QUOTA_WRITE_RATE, WRITE_RATE).with(Setting.QUOTA_READ_RATE, READ_RATE);

    private final TestTicker ticker = new TestTicker();
    private final NamespaceQuotas quotas = TestQuotas.of(Map.of(ALPHA, QUOTAS));
    private final Map<NamespaceName, NamespaceRuntime> runtimes = new ConcurrentHashMap<>();
    private final AdmissionInterceptor admission = new AdmissionInterceptor(
            new MethodTraffic(),
            name -> TestQuotas.withCallLimits(quotas.effective(name), MAX_CALLS, MAX_CALL_BYTES, MAX_BUFFERED_BYTES),
            quotas.budget(),
            name -> runtimes.computeIfAbsent(name, _ -> new NamespaceRuntime()),
            ticker,
            new Random(1),
            MAX_HEADER_BYTES);
    private final Context alpha = Context.ROOT.withValue(
            CurrentCall.KEY,
            new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "id", "address", "serial", "token"));

    /** A fake call that records the events that reach the service and the transport. By default, it calls GetNodes. */
    private final class TestCall extends ServerCall<Object, Object> {
        private final MethodDescriptor<?, ?> method;
        private ReadCost cost;
        private boolean isStalled;
        private int requested;
        private Metadata responseHeaders;
        private final List<Object> sent = new ArrayList<>();
        private final List<String> events = new ArrayList<>();
        private final List<Status> closes = new ArrayList<>();
        private final ServerStreamTracer request = new InboundBuffering().newServerStreamTracer("list", new Metadata());
        private ServerCall<Object, Object> admitted;
        private ServerCall.Listener<Object> listener;

        TestCall() {
            this(GatewayServiceGrpc.getGetNodesMethod());
        }

        TestCall(MethodDescriptor<?, ?> method) {
            this.method = method;
        }

        TestCall begin() {
            return begin(new Metadata());
        }

        TestCall begin(Metadata requestHeaders) {
            request.filterContext(alpha)
                    .run(() -> listener = admission.interceptCall(this, requestHeaders, (call, _) -> {
                        admitted = call;
                        cost = ReadCost.current();
                        return new RecordingListener(events);
                    }));
            return this;
        }

        TestCall reply(int bytes) {
            admitted.sendMessage(GetNodesResponse.newBuilder()
                    .addNodes(NodeInfo.newBuilder().setIpAddress("x".repeat(bytes)))
                    .build());
            return this;
        }

        /**
         * Sends a reply of {@code count} bytes. The reply is already serialized, as it is when it reaches the
         * interceptors in production.
         */
        TestCall replyWithBytes(int count) {
            admitted.sendMessage(new Bytes(count));
            return this;
        }

        void complete() {
            listener.onComplete();
        }

        void cancel() {
            listener.onCancel();
        }

        boolean isRefused() {
            return isRefused(Refusal.RESPONSE_BUFFER_FULL);
        }

        boolean isRefused(Refusal reason) {
            return closes.stream()
                    .anyMatch(status ->
                            status.getCause() instanceof RefusedException refused && refused.refusal() == reason);
        }

        @Override
        public boolean isReady() {
            return !isStalled;
        }

        @Override
        public void request(int count) {
            requested += count;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            responseHeaders = headers;
        }

        @Override
        public void sendMessage(Object message) {
            sent.add(message);
        }

        @Override
        public void close(Status status, Metadata metadata) {
            closes.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        @SuppressWarnings({"unchecked", "rawtypes"})
        public MethodDescriptor<Object, Object> getMethodDescriptor() {
            return (MethodDescriptor) method;
        }
    }

    private static final class RecordingListener extends ServerCall.Listener<Object> {
        private final List<String> events;

        RecordingListener(List<String> events) {
            this.events = events;
        }

        @Override
        public void onMessage(Object message) {
            events.add(message.toString());
        }

        @Override
        public void onReady() {
            events.add("ready");
        }

        @Override
        public void onHalfClose() {
            events.add("half close");
        }

        @Override
        public void onCancel() {
            events.add("cancel");
        }

        @Override
        public void onComplete() {
            events.add("complete");
        }
    }

    private static final class Bytes extends ByteArrayInputStream implements KnownLength {
        Bytes(int count) {
            super(new byte[count]);
        }
    }

    private void assertTooManyCalls() {
        assertThatThrownBy(() -> new TestCall().begin()).isInstanceOfSatisfying(RefusedException.class, refused -> {
            assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MANY_CALLS);
            assertThat(refused.retryDelay().orElseThrow()).isPositive();
        });
    }

    @Test
    void callsOverTheQuota_areRefused_untilACallCompletesOrIsCanceled() {
        TestCall first = new TestCall().begin();
        TestCall second = new TestCall().begin();
        new TestCall().begin();
        assertTooManyCalls();
        first.cancel();
        new TestCall().begin();
        second.reply(1).complete();
        new TestCall().begin();
        assertTooManyCalls();
    }

    @Test
    void aCallRefusedByTheService_releasesItsQuota() {
        for (int i = 0; i < 2 * MAX_CALLS; i++) {
            assertThatThrownBy(() -> alpha.run(() -> admission.interceptCall(new TestCall(), new Metadata(), (_, _) -> {
                        throw Refusal.BAD_FIELD.because("no");
                    })))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD));
        }
    }

    @Test
    void unreadReplies_areBounded() {
        TestCall first = new TestCall().begin().reply(600);
        TestCall second = new TestCall().begin().reply(600);
        assertThat(first.sent).hasSize(1);
        assertThat(second.sent).isEmpty();
        assertThat(second.isRefused()).isTrue();
        first.complete();
        assertThat(new TestCall().begin().reply(600).sent).hasSize(1);
    }

    @Test
    void serializedReplies_areCounted() {
        new TestCall().begin().replyWithBytes(600);
        assertThat(new TestCall().begin().replyWithBytes(600).isRefused()).isTrue();
    }

    @Test
    void aReplyLargerThanTheQuota_isSent_ifNothingElseIsBuffered() {
        TestCall large = new TestCall().begin().reply(5_000);
        assertThat(large.sent).hasSize(1);
        assertThat(new TestCall().begin().reply(1).isRefused()).isTrue();
    }

    @Test
    void aReplyToACanceledCall_holdsNoQuota() {
        TestCall canceled = new TestCall().begin();
        canceled.cancel();
        canceled.reply(900);
        assertThat(new TestCall().begin().reply(900).sent).hasSize(1);
    }

    @Test
    void incompleteRequests_countUntilTheyAreComplete() {
        TestCall first = new TestCall().begin();
        first.request.inboundWireSize(MAX_BUFFERED_BYTES);
        first.request.inboundWireSize(200);
        TestCall second = new TestCall().begin();
        second.request.inboundWireSize(1_100);
        assertThat(second.isRefused(Refusal.REQUEST_BUFFER_FULL)).isTrue();
        first.request.inboundMessageRead(0, 1_200, 1_200);
        first.listener.onHalfClose();
        TestCall third = new TestCall().begin();
        third.request.inboundWireSize(1_100);
        assertThat(third.closes).isEmpty();
    }

    @Test
    void listenerEvents_areForwardedToTheService() {
        TestCall completed = new TestCall().begin();
        completed.listener.onReady();
        completed.listener.onMessage("request");
        completed.listener.onHalfClose();
        completed.complete();
        assertThat(completed.events).containsExactly("ready", "request", "half close", "complete");
        TestCall canceled = new TestCall().begin();
        canceled.cancel();
        assertThat(canceled.events).containsExactly("cancel");
    }

    @Test
    void callOperations_areForwardedToTheTransport() {
        Metadata headers = new Metadata();
        TestCall call = new TestCall().begin();
        call.admitted.request(2);
        call.admitted.sendHeaders(headers);
        call.admitted.close(Status.CANCELLED, new Metadata());
        assertThat(call.requested).isEqualTo(2);
        assertThat(call.responseHeaders).isSameAs(headers);
        assertThat(call.closes).containsExactly(Status.CANCELLED);
    }

    @Test
    void aStreamedRequest_releasesItsQuota_whenComplete() {
        TestCall stream = new TestCall(GatewayServiceGrpc.getKeepAliveMethod()).begin();
        stream.request.inboundWireSize(1_100);
        assertThat(new TestCall().begin().reply(1).isRefused()).isTrue();
        stream.request.inboundMessageRead(0, 1_100, 1_100);
        assertThat(new TestCall().begin().reply(900).sent).hasSize(1);
    }

    /**
     * gRPC keeps the complete request of a unary call in memory until the client half-closes, so the request must count
     * against the buffer quota until then.
     */
    @Test
    void aCompleteUnaryRequest_countsAtItsInMemorySize_beforeTheHalfClose() {
        int large = MAX_BUFFERED_BYTES / InboundBuffering.MEMORY_EXPANSION_FACTOR + 10;
        TestCall first = new TestCall().begin();
        first.request.inboundMessageRead(0, large, large);
        TestCall second = new TestCall().begin();
        second.request.inboundMessageRead(0, large, large);
        assertThat(second.isRefused(Refusal.REQUEST_BUFFER_FULL)).isTrue();
        first.cancel();
        first.request.streamClosed(Status.CANCELLED);
        TestCall third = new TestCall().begin();
        third.request.inboundMessageRead(0, large, large);
        assertThat(third.closes).isEmpty();
    }

    @Test
    void bufferedBytes_areReleased_whenTheCallCloses() {
        TestCall first = new TestCall().begin();
        first.request.inboundWireSize(1_200);
        first.request.streamClosed(Status.CANCELLED);
        TestCall second = new TestCall().begin();
        second.request.inboundWireSize(1_200);
        assertThat(second.closes).isEmpty();
    }

    @Test
    void smallRequests_areNotCounted() {
        TestCall reply = new TestCall().begin().reply(MAX_BUFFERED_BYTES - 100);
        TestCall small = new TestCall().begin();
        small.request.inboundWireSize(InboundBuffering.SMALL_BYTES);
        assertThat(small.closes).isEmpty();
        assertThat(reply.sent).hasSize(1);
    }

    @Test
    void aCompleteRequest_isCounted_onlyAboveTheThreshold() {
        new TestCall().begin().reply(MAX_BUFFERED_BYTES - 100);
        TestCall small = new TestCall().begin();
        small.request.inboundMessageRead(
                0, InboundBuffering.SMALL_COMPLETE_BYTES, InboundBuffering.SMALL_COMPLETE_BYTES);
        assertThat(small.closes).isEmpty();
        TestCall large = new TestCall().begin();
        large.request.inboundMessageRead(
                0, InboundBuffering.SMALL_COMPLETE_BYTES + 1, InboundBuffering.SMALL_COMPLETE_BYTES + 1);
        assertThat(large.isRefused(Refusal.REQUEST_BUFFER_FULL)).isTrue();
    }

    @Test
    void aHeartbeatReply_isCoveredByTheFixedCallCost() {
        TestCall heartbeat =
                new TestCall(GatewayServiceGrpc.getHeartbeatMethod()).begin().replyWithBytes(900);
        assertThat(heartbeat.sent).hasSize(1);
        assertThat(new TestCall().begin().reply(900).sent).hasSize(1);
    }

    /**
     * Verifies that queued messages count against the buffer quota on both kinds of stream: KeepAlive, which is not
     * rate limited, and WatchNodes, which is rate limited.
     */
    @Test
    void queuedStreamMessages_count_untilTheStreamIsReady() {
        for (MethodDescriptor<?, ?> method :
                List.of(GatewayServiceGrpc.getKeepAliveMethod(), GatewayServiceGrpc.getWatchNodesMethod())) {
            TestCall stream = new TestCall(method).begin();
            stream.isStalled = true;
            stream.replyWithBytes(CountedStream.SMALL_BYTES);
            TestCall early = new TestCall().begin().reply(900);
            assertThat(early.isRefused()).as(method.getFullMethodName()).isTrue();
            early.cancel();
            stream.isStalled = false;
            stream.listener.onReady();
            TestCall late = new TestCall().begin().reply(900);
            assertThat(late.sent).as(method.getFullMethodName()).hasSize(1);
            late.complete();
            stream.cancel();
        }
    }

    private static Metadata headers(int bytes) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("note", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(bytes));
        return headers;
    }

    @Test
    void headersCount_forAsLongAsTheirCallIsOpen() {
        assertThatThrownBy(() -> new TestCall().begin(headers(MAX_CALL_BYTES)))
                .isInstanceOfSatisfying(RefusedException.class, refused -> {
                    assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MUCH_CALL_MEMORY);
                    assertThat(refused.retryDelay().orElseThrow()).isPositive();
                });
        TestCall large = new TestCall().begin(headers(MAX_CALL_BYTES - 2 * OpenCalls.CALL_BYTES));
        assertThatThrownBy(() -> new TestCall().begin())
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MUCH_CALL_MEMORY));
        large.cancel();
        new TestCall().begin();
    }

    @Test
    void aRead_isChargedOneTokenOnAdmission_andTheRestLater() {
        TestCall call = new TestCall().begin();
        for (int read = 1; read < NamespaceRateLimiter.BURST_SECONDS * READ_RATE; read++) {
            call.cost.chargeNodes(ReadCost.NODES_PER_READ);
        }
        call.complete();
        new TestCall().begin().complete();
        assertRateExceeded();
    }

    private void assertRateExceeded() {
        assertThatThrownBy(() -> new TestCall().begin())
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.RATE_EXCEEDED));
    }

    private void write() {
        new TestCall(GatewayServiceGrpc.getRemoveNodeMethod()).begin().complete();
    }

    @Test
    void writes_haveASeparateRateLimit_thatRefillsOverTime() {
        for (int i = 0; i < NamespaceRateLimiter.BURST_SECONDS * WRITE_RATE; i++) {
            write();
        }
        assertThatThrownBy(this::write)
                .isInstanceOf(RefusedException.class)
                .hasMessageStartingWith("this namespace exceeded its write rate limit");
        new TestCall().begin().complete();
        ticker.advance(Duration.ofSeconds(1));
        write();
        assertThatThrownBy(this::write)
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("exceeded its write rate limit");
    }

    @Test
    void heartbeats_areNotRateLimited() {
        for (int i = 0; i < 2 * NamespaceRateLimiter.BURST_SECONDS * READ_RATE; i++) {
            new TestCall(GatewayServiceGrpc.getHeartbeatMethod()).begin().complete();
        }
        new TestCall().begin();
    }

    @Test
    void updatedQuotas_applyToTheNextCall() {
        new TestCall()
                .begin()
                .cost
                .chargeNodes(NamespaceRateLimiter.BURST_SECONDS * READ_RATE * ReadCost.NODES_PER_READ);
        assertRateExceeded();
        quotas.replace(Map.of(ALPHA, QUOTAS.with(Setting.QUOTA_READ_RATE, READ_RATE + 1)));
        new TestCall().begin();
    }

    /**
     * Verifies that every 64 KiB of a reply counts as one read against the read rate limit, so that a single large
     * reply can exhaust the limit.
     */
    @Test
    void aLargeList_countsAsManyReads() {
        new TestCall()
                .begin()
                .reply(NamespaceRateLimiter.BURST_SECONDS * READ_RATE * ReadCost.BYTES_PER_READ)
                .complete();
        assertThatThrownBy(() -> new TestCall().begin())
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.RATE_EXCEEDED));
    }
}
