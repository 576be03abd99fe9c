package io.rollcall.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusalStatus;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.failure.SteppedPatience;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RemoveNodeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Planted bug: the credentials of a held call not asked again. */
class HoldingInterceptorTest {
    private static final RemoveNodeRequest REQUEST =
            RemoveNodeRequest.newBuilder().setNodeId(7).build();

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestTicker ticker = new TestTicker();
    private final SteppedPatience patience = new SteppedPatience(TIMEOUT, ticker::nanos);
    private final List<Status> ends = new ArrayList<>();
    private final List<RemoveNodeRequest> asked = new ArrayList<>();
    private final AtomicInteger replies = new AtomicInteger();
    private boolean isDecided;
    private boolean isWithdrawn;

    private final ServerCall<RemoveNodeRequest, RemoveNodeResponse> call = new ServerCall<>() {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(RemoveNodeResponse message) {
            replies.incrementAndGet();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            ends.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<RemoveNodeRequest, RemoveNodeResponse> getMethodDescriptor() {
            return GatewayServiceGrpc.getRemoveNodeMethod();
        }
    };

    /** Answers once somebody decides. */
    private ServerCall.Listener<RemoveNodeRequest> service(ServerCall<RemoveNodeRequest, RemoveNodeResponse> started) {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(RemoveNodeRequest request) {
                asked.add(request);
            }

            @Override
            public void onHalfClose() {
                if (isDecided) {
                    started.sendMessage(RemoveNodeResponse.getDefaultInstance());
                    started.close(Status.OK, new Metadata());
                } else {
                    RefusalStatus.close(started, NamespaceRegistry.decidedElsewhere());
                }
            }
        };
    }

    private ServerCall.Listener<RemoveNodeRequest> call() throws Exception {
        HoldingInterceptor holding = new HoldingInterceptor(patience.patience(), (connection, identity) -> {
            if (isWithdrawn) {
                throw Refusal.CREDENTIAL_WITHDRAWN.because("taken back");
            }
        });
        ServerCall.Listener<RemoveNodeRequest> listener = Context.current()
                .withValue(CurrentCall.KEY, CallIdentity.GATEWAY)
                .call(() -> holding.interceptCall(call, new Metadata(), (started, headers) -> service(started)));
        listener.onMessage(REQUEST);
        listener.onHalfClose();
        return listener;
    }

    private void elapse(Duration time) {
        ticker.advance(time);
        patience.turn();
    }

    private Refusal refusal() {
        return ((RefusedException) ends.get(0).getCause()).refusal();
    }

    @Test
    void aCall_waitsForAGatewayThatDecides_andIsAnsweredOnce() throws Exception {
        var unused = call();
        elapse(Duration.ofSeconds(1));
        elapse(Duration.ofSeconds(1));
        assertThat(asked).hasSize(3);
        assertThat(ends).isEmpty();
        isDecided = true;
        elapse(Duration.ofSeconds(1));
        assertThat(ends).extracting(Status::getCode).containsExactly(Status.Code.OK);
        assertThat(replies).hasValue(1);
        assertThat(asked).containsOnly(REQUEST);
    }

    @Test
    void i2_aHeldCall_whoseCredentialsAreWithdrawn_doesNotReachTheService() throws Exception {
        var unused = call();
        isWithdrawn = true;
        int before = asked.size();
        isDecided = true;
        elapse(Duration.ofSeconds(1));
        assertThat(refusal()).isEqualTo(Refusal.CREDENTIAL_WITHDRAWN);
        assertThat(asked).hasSize(before);
        assertThat(replies).hasValue(0);
    }

    @Test
    void itIsRefused_whenItHasWaitedForLongEnough() throws Exception {
        var unused = call();
        elapse(TIMEOUT.minusSeconds(1));
        assertThat(ends).isEmpty();
        elapse(Duration.ofSeconds(1));
        assertThat(refusal()).isEqualTo(Refusal.STANDBY);
    }

    @Test
    void aClientThatHasGone_isNotAskedFor() throws Exception {
        call().onCancel();
        int before = asked.size();
        isDecided = true;
        elapse(Duration.ofSeconds(1));
        assertThat(asked).hasSize(before);
        assertThat(ends).isEmpty();
    }
}
