package io.rollcall.server.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.ManualNoOwnerRetry;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how calls are held and retried while no gateway owns their namespace. */
class AwaitOwnerInterceptorTest {
    private static final RemoveNodeRequest REQUEST =
            RemoveNodeRequest.newBuilder().setNodeId(7).build();

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestTicker ticker = new TestTicker();
    private final ManualNoOwnerRetry retryPolicy = new ManualNoOwnerRetry(TIMEOUT, ticker);
    private final List<Status> closeStatuses = new ArrayList<>();
    private final List<RemoveNodeRequest> requests = new ArrayList<>();
    private final AtomicInteger replies = new AtomicInteger();
    private boolean hasOwner;
    private boolean isRevoked;
    private String method = GatewayServiceGrpc.getRemoveNodeMethod().getFullMethodName();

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
            closeStatuses.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<RemoveNodeRequest, RemoveNodeResponse> getMethodDescriptor() {
            return GatewayServiceGrpc.getRemoveNodeMethod().toBuilder()
                    .setFullMethodName(method)
                    .build();
        }
    };

    /** A fake service that refuses calls with {@code NOT_OWNER} until the namespace has an owner. */
    private ServerCall.Listener<RemoveNodeRequest> service(ServerCall<RemoveNodeRequest, RemoveNodeResponse> started) {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(RemoveNodeRequest request) {
                requests.add(request);
            }

            @Override
            public void onHalfClose() {
                if (hasOwner) {
                    started.sendMessage(RemoveNodeResponse.getDefaultInstance());
                    started.close(Status.OK, new Metadata());
                } else {
                    RefusalStatus.close(started, NamespaceRegistry.notOwner());
                }
            }
        };
    }

    private ServerCall.Listener<RemoveNodeRequest> call() throws Exception {
        AwaitOwnerInterceptor interceptor = new AwaitOwnerInterceptor(retryPolicy.retry(), (_, _) -> {
            if (isRevoked) {
                throw Refusal.CREDENTIAL_REVOKED.because("revoked");
            }
        });
        ServerCall.Listener<RemoveNodeRequest> listener = Context.current()
                .withValue(CurrentCall.KEY, CallIdentity.GATEWAY)
                .call(() -> interceptor.interceptCall(call, new Metadata(), (started, _) -> service(started)));
        listener.onMessage(REQUEST);
        listener.onHalfClose();
        return listener;
    }

    private void elapse(Duration time) {
        ticker.advance(time);
        retryPolicy.runDueRetries();
    }

    private Refusal refusal() {
        return ((RefusedException) closeStatuses.getFirst().getCause()).refusal();
    }

    @Test
    void aCall_waitsForAnOwner_andGetsOneResponse() throws Exception {
        call();
        elapse(Duration.ofSeconds(1));
        elapse(Duration.ofSeconds(1));
        assertThat(requests).hasSize(3);
        assertThat(closeStatuses).isEmpty();
        hasOwner = true;
        elapse(Duration.ofSeconds(1));
        assertThat(closeStatuses).extracting(Status::getCode).containsExactly(Status.Code.OK);
        assertThat(replies).hasValue(1);
        assertThat(requests).containsOnly(REQUEST);
    }

    @Test
    void i2_aHeldCallWithRevokedCredentials_doesNotReachTheService() throws Exception {
        call();
        isRevoked = true;
        int before = requests.size();
        hasOwner = true;
        elapse(Duration.ofSeconds(1));
        assertThat(refusal()).isEqualTo(Refusal.CREDENTIAL_REVOKED);
        assertThat(requests).hasSize(before);
        assertThat(replies).hasValue(0);
    }

    @Test
    void aHeldCall_isRefusedAfterTheTimeout() throws Exception {
        call();
        elapse(TIMEOUT.minusSeconds(1));
        assertThat(closeStatuses).isEmpty();
        elapse(Duration.ofSeconds(1));
        assertThat(refusal()).isEqualTo(Refusal.NOT_OWNER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.v1.GatewayService/HealthCheck", "GatewayService/HealthCheck"})
    void aHealthCheck_isRefusedImmediately(String healthCheck) throws Exception {
        method = healthCheck;

        call();

        assertThat(closeStatuses).hasSize(1);
        assertThat(refusal()).isEqualTo(Refusal.NOT_OWNER);
    }

    @Test
    void aCanceledCall_isNotRetried() throws Exception {
        call().onCancel();
        int before = requests.size();
        hasOwner = true;
        elapse(Duration.ofSeconds(1));
        assertThat(requests).hasSize(before);
        assertThat(closeStatuses).isEmpty();
    }
}
