package io.rollcall.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.rollcall.cli.doctor.Diagnostics.Finding;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checks of {@code doctor} against a fake gateway. */
class DiagnosticsTest {

    @Test
    void b8_theTestNode_takesNoGrant_evenIfTheNamespaceHasJustBeenReset() {
        AtomicReference<FakeGateway> started = new AtomicReference<>();
        ServerInterceptor resetBeforeRegistration = new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                FakeGateway gateway = started.get();
                if ("RegisterNode".equals(call.getMethodDescriptor().getBareMethodName()) && gateway != null) {
                    gateway.reset();
                }
                return next.startCall(call, headers);
            }
        };
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        NodeCredentials unused = NodeCredentials.fromDirectory(Path.of("unused"));
        try (FakeGateway gateway = FakeGateway.startWith(
                        NettyServerBuilder.forAddress(address).intercept(resetBeforeRegistration));
                GatewayClient member = gateway.client(1);
                Diagnostics diagnostics = new Diagnostics(gateway.target(), unused, gateway.client(7))) {
            member.register(NodeDescription.of("10.0.0.1", 5000)).close();
            started.set(gateway);
            List<Supplier<Diagnostics.Finding>> steps = diagnostics.steps(true, false);

            assertThat(steps.getLast().get().message()).contains("was registered in epoch 2");
            assertThat(member.stats().bootstrapInitiated()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aGatewayClockThatIsAnHourOff_isAWarning(int hours) throws IOException {
        Finding finding = tlsCheck(() -> Instant.now().plus(Duration.ofHours(hours)));
        assertThat(finding.isWarning()).isTrue();
        assertThat(finding.message()).containsPattern("clock differs from this machine's by at least 3[56]\\d\\d s");
    }

    @Test
    @Tag("long")
    void aSlowCall_isNotReportedAsClockSkew() throws IOException {
        Finding finding = tlsCheck(() -> {
            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(3));
            return Instant.now();
        });
        assertThat(finding.message()).endsWith("is healthy");
    }

    private static Finding tlsCheck(InstantSource gatewayClock) throws IOException {
        var service = new GatewayServiceGrpc.GatewayServiceImplBase() {
            @Override
            public void healthCheck(HealthCheckRequest request, StreamObserver<HealthCheckResponse> reply) {
                reply.onNext(HealthCheckResponse.newBuilder()
                        .setStatus("healthy")
                        .setTimestamp(gatewayClock.millis() / 1e3)
                        .build());
                reply.onCompleted();
            }
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(service)
                .build()
                .start();
        String target = "127.0.0.1:" + server.getPort();
        GatewayClient client = GatewayClient.builder()
                .target(target)
                .plaintextForTests(7)
                .deadline(Duration.ofMinutes(1))
                .build();
        try (Diagnostics diagnostics =
                new Diagnostics(target, NodeCredentials.fromDirectory(Path.of("unused")), client)) {
            return diagnostics.tls();
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void r2_aStaleGatewayIsAWarning_andAGatewayThatIsBehindFailsTheCheck() {
        NodeCredentials unused = NodeCredentials.fromDirectory(Path.of("unused"));
        try (FakeGateway gateway = FakeGateway.start();
                Diagnostics diagnostics = new Diagnostics(gateway.target(), unused, gateway.client(7))) {
            assertThat(diagnostics.state()).isEqualTo(Finding.ok("state", "the gateway's state is current"));

            gateway.stateAge(Duration.ofSeconds(42));
            Finding stale = diagnostics.state();
            assertThat(stale.isWarning()).isTrue();
            assertThat(stale.message()).contains("42 s old");

            gateway.refuse(Status.Code.UNAVAILABLE, "GATEWAY_BEHIND");
            Finding behind = diagnostics.state();
            assertThat(behind.isOk()).isFalse();
            assertThat(behind.message()).contains("another gateway has newer state");
        }
    }
}
