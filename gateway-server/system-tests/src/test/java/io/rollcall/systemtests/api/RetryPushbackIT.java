package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * When the gateway rate-limits a call, it sends a retry delay in the {@code grpc-retry-pushback-ms} trailer. Verifies
 * that gRPC's built-in retries wait for that delay. The client's own backoff is only 1 ms, so without the trailer the
 * client would use up all its attempts immediately.
 */
@Tag("e2e")
class RetryPushbackIT {
    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);
    private static final Map<String, Object> RETRIES = Map.of(
            "methodConfig",
            List.of(Map.of(
                    "name",
                    List.of(Map.of()),
                    "retryPolicy",
                    Map.of(
                            "maxAttempts",
                            5.0,
                            "initialBackoff",
                            "0.001s",
                            "maxBackoff",
                            "0.001s",
                            "backoffMultiplier",
                            1.0,
                            "retryableStatusCodes",
                            List.of("RESOURCE_EXHAUSTED", "UNAVAILABLE")))));

    @TempDir
    private Path dir;

    /** Records one attempt of a call. */
    private static final class Attempt extends ClientStreamTracer {
        private final GatewayClock clock;
        volatile long startNanos;
        volatile @Nullable String pushbackMillis;
        volatile long endNanos;
        volatile @Nullable Status status;

        Attempt(GatewayClock clock) {
            this.clock = clock;
        }

        /**
         * Records the start time of the attempt. The time cannot be taken in the constructor, because gRPC creates the
         * tracer before the backoff delay.
         */
        @Override
        public void outboundHeaders() {
            startNanos = System.nanoTime();
        }

        @Override
        public void inboundTrailers(Metadata trailers) {
            pushbackMillis = trailers.get(PUSHBACK);
            if (pushbackMillis != null) {
                // Advance the gateway's frozen clock by exactly the pushback delay. The retry then succeeds only if
                // that delay is long enough for the rate limit to allow another call.
                clock.jump(Duration.ofMillis(Long.parseLong(pushbackMillis)));
            }
        }

        @Override
        public void streamClosed(Status closeStatus) {
            status = closeStatus;
            endNanos = System.nanoTime();
        }
    }

    @Test
    void aBuiltInRetry_waitsForThePushbackDelay() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--quota-read-rate", "1")) {
            gateway.clock().freeze();
            DevCredentials credentials = gateway.certs().namespace("alpha").node(1);
            try (MemberChannel node =
                    new MemberChannel(gateway, credentials.credential(), credentials.token(), RETRIES)) {
                List<Attempt> attempts = List.of();
                for (int call = 0; call < 10 && attempts.size() < 2; call++) {
                    attempts = call(node, gateway.clock());
                }
                assertThat(attempts)
                        .as("the attempts of the first refused call")
                        .hasSizeGreaterThan(1);
                for (int i = 1; i < attempts.size(); i++) {
                    Attempt refused = attempts.get(i - 1);
                    assertThat(refused.status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                    assertThat(Duration.ofNanos(attempts.get(i).startNanos - refused.endNanos))
                            .as("the delay after a refusal with a pushback (in ms) of " + refused.pushbackMillis)
                            .isGreaterThanOrEqualTo(Duration.ofMillis(Long.parseLong(refused.pushbackMillis))
                                    .minusMillis(5));
                }
            }
        }
    }

    /** Makes one call and returns its attempts. Throws if the last attempt fails. */
    private static List<Attempt> call(MemberChannel node, GatewayClock clock) {
        List<Attempt> attempts = new CopyOnWriteArrayList<>();
        ClientStreamTracer.Factory tracer = new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                Attempt attempt = new Attempt(clock);
                attempts.add(attempt);
                return attempt;
            }
        };
        ClientCalls.blockingUnaryCall(
                node.channel(),
                GatewayServiceGrpc.getGetStatsMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(JvmSetup.TIMEOUT).withStreamTracerFactory(tracer),
                GetStatsRequest.getDefaultInstance());
        return attempts;
    }
}
