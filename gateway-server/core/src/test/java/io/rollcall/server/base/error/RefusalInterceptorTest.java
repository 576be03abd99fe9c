package io.rollcall.server.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalInterceptorTest {
    private final RecordingCall call = new RecordingCall();
    private final List<String> events = new ArrayList<>();

    /**
     * Records the messages and statuses that are sent. Like a real gRPC call, this fake fails if it is closed twice.
     */
    private static final class RecordingCall extends ServerCall<HeartbeatRequest, HeartbeatResponse> {
        final List<Status> closes = new ArrayList<>();
        final List<Metadata> trailers = new ArrayList<>();
        int messages;

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(HeartbeatResponse message) {
            assertThat(closes).isEmpty();
            messages++;
        }

        @Override
        public void close(Status status, Metadata metadata) {
            assertThat(closes).isEmpty();
            closes.add(status);
            trailers.add(metadata);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<HeartbeatRequest, HeartbeatResponse> getMethodDescriptor() {
            return GatewayServiceGrpc.getHeartbeatMethod();
        }
    }

    private final List<String> refusals = new ArrayList<>();
    private final List<Runnable> delayed = new ArrayList<>();
    private ReplyBudget replyBudget = ReplyBudget.UNLIMITED;

    private ServerCall.Listener<HeartbeatRequest> start(
            ServerCallHandler<HeartbeatRequest, HeartbeatResponse> service) {
        return new RefusalInterceptor(
                        () -> 0xCAFEL << 32,
                        new RefusalThrottle(_ -> "", () -> 0, (task, _) -> delayed.add(task)),
                        (_, method, refusal) -> refusals.add(method + " " + refusal.refusal()),
                        replyBudget)
                .interceptCall(call, new Metadata(), service);
    }

    private String reason() throws Exception {
        return StatusProto.fromStatusAndTrailers(call.closes.getFirst(), call.trailers.getFirst())
                .getDetails(0)
                .unpack(com.google.rpc.ErrorInfo.class)
                .getReason();
    }

    @Test
    void aRefusalAtTheStart_closesTheCall_andLaterCallbacksAreIgnored() throws Exception {
        var listener = start((_, _) -> {
            throw Refusal.TOKEN_MISSING.because("expected a token");
        });
        listener.onMessage(HeartbeatRequest.getDefaultInstance());
        listener.onHalfClose();
        listener.onCancel();

        assertThat(call.closes).singleElement().satisfies(status -> {
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(status.getDescription()).isEqualTo("expected a token");
        });
        assertThat(reason()).isEqualTo("TOKEN_MISSING");
        assertThat(refusals).containsExactly("rollcall.v1.GatewayService/Heartbeat TOKEN_MISSING");
    }

    private ServerCall.Listener<HeartbeatRequest> failing(RuntimeException thrown) {
        return start((started, _) -> new ServerCall.Listener<>() {
            @Override
            public void onMessage(HeartbeatRequest message) {
                events.add("message");
                throw thrown;
            }

            @Override
            public void onHalfClose() {
                events.add("half close");
            }

            @Override
            public void onCancel() {
                events.add("cancel");
                started.sendMessage(HeartbeatResponse.getDefaultInstance());
                started.close(Status.OK, new Metadata());
            }
        });
    }

    @Test
    void aRefusalInACallback_closesTheCallOnce_andTheServiceIsNotified() throws Exception {
        var listener = failing(Refusal.NOT_PERMITTED.because("node_id: 7"));
        listener.onMessage(HeartbeatRequest.getDefaultInstance());
        listener.onMessage(HeartbeatRequest.getDefaultInstance());
        listener.onHalfClose();
        listener.onCancel();

        assertThat(events).containsExactly("message", "cancel");
        assertThat(call.closes).extracting(Status::getCode).containsExactly(Status.Code.PERMISSION_DENIED);
        assertThat(call.messages).isZero();
        assertThat(reason()).isEqualTo("NOT_PERMITTED");
        assertThat(refusals).containsExactly("rollcall.v1.GatewayService/Heartbeat NOT_PERMITTED");
    }

    @Test
    void anUnexpectedException_isAnIncident_andLeaksNoDetails() throws Exception {
        failing(new IllegalStateException("SELECT secret FROM table")).onMessage(HeartbeatRequest.getDefaultInstance());

        assertThat(call.closes).singleElement().satisfies(status -> {
            assertThat(status.getCode()).isEqualTo(Status.Code.INTERNAL);
            assertThat(status.getDescription()).isEqualTo("internal error; see the gateway log for incident 0000cafe");
            assertThat(status.getCause()).isNull();
        });
        assertThat(reason()).isEqualTo("INTERNAL");
        assertThat(refusals).containsExactly("rollcall.v1.GatewayService/Heartbeat INTERNAL");
    }

    /**
     * A malicious request can make a parser throw an {@link Error}. That error must not propagate to the event loop.
     */
    @Test
    void anError_isAnIncident_wheneverItIsThrown() throws Exception {
        start((_, _) -> {
            throw new StackOverflowError("deep");
        });
        assertThat(reason()).isEqualTo("INTERNAL");
        assertThat(refusals).containsExactly("rollcall.v1.GatewayService/Heartbeat INTERNAL");
    }

    @Test
    void anErrorInACallback_isAnIncident() throws Exception {
        var listener = start((_, _) -> new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                throw new LinkageError("SELECT secret");
            }
        });
        listener.onHalfClose();
        assertThat(reason()).isEqualTo("INTERNAL");
        assertThat(call.closes.getFirst().getDescription()).doesNotContain("SELECT");
    }

    @Test
    void exhaustedDirectMemory_failsOnlyTheCall() throws Exception {
        start((_, _) -> {
            throw new OutOfMemoryError("Cannot reserve 4194304 bytes of direct buffer memory (allocated: 1, limit: 2)");
        });
        assertThat(call.closes).extracting(Status::getCode).containsExactly(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(reason()).isEqualTo("OUT_OF_MEMORY");
        assertThat(refusals).containsExactly("rollcall.v1.GatewayService/Heartbeat OUT_OF_MEMORY");
    }

    /**
     * The memory budget must be checked before gRPC starts writing the reply. If gRPC ran out of memory while writing,
     * it would close the call as CANCELLED instead of reporting OUT_OF_MEMORY.
     */
    @Test
    void aReplyOverTheMemoryBudget_isNotSent() throws Exception {
        replyBudget = _ -> {
            throw new OutOfMemoryError("Cannot reserve 4194304 bytes of direct buffer memory (allocated: 1, limit: 2)");
        };
        var listener = start((started, _) -> new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                started.sendMessage(HeartbeatResponse.getDefaultInstance());
            }
        });
        listener.onHalfClose();
        assertThat(call.messages).isZero();
        assertThat(reason()).isEqualTo("OUT_OF_MEMORY");
    }

    @Test
    void anErrorSentToTheObserver_isTreatedAsIfThrown() throws Exception {
        start((started, _) -> {
            started.close(Status.fromThrowable(Refusal.STORE_UNAVAILABLE.because("try again")), new Metadata());
            started.close(Status.OK, new Metadata());
            return new ServerCall.Listener<>() {};
        });

        assertThat(call.closes).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
        assertThat(reason()).isEqualTo("STORE_UNAVAILABLE");
        assertThat(refusals).containsExactly("rollcall.v1.GatewayService/Heartbeat STORE_UNAVAILABLE");
    }

    @Test
    void aNormalReplyAndStatus_areSentUnchanged() {
        start((started, _) -> {
            started.sendMessage(HeartbeatResponse.getDefaultInstance());
            started.close(Status.OK, new Metadata());
            throw new IllegalStateException("thrown after close");
        });

        assertThat(call.messages).isEqualTo(1);
        assertThat(call.closes).containsExactly(Status.OK);
        assertThat(refusals).isEmpty();
    }
}
