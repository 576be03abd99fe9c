package io.rollcall.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LostConnectionInterceptorTest {
    @Test
    void aRefusalByTheGateway_isNotALostConnection() {
        AtomicInteger lost = new AtomicInteger();
        FakeGateway gateway =
                FakeGateway.startWith(NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)));
        ManagedChannel channel = new PlaintextDialer(CallLimits.DEFAULT, List.of())
                .dial(Target.parse("127.0.0.1:" + gateway.port()), () -> HandshakeTimeout.MIN);
        Runnable call = () -> GatewayServiceGrpc.newBlockingStub(channel)
                .withInterceptors(new LostConnectionInterceptor(() -> false, _ -> lost.incrementAndGet()))
                .healthCheck(HealthCheckRequest.getDefaultInstance());
        try (gateway) {
            gateway.fail();
            assertThatThrownBy(call::run).hasMessageStartingWith("UNAVAILABLE");
            assertThat(lost).hasValue(0);
        } finally {
            channel.shutdownNow();
        }

        assertThatThrownBy(call::run).hasMessageStartingWith("UNAVAILABLE");
        assertThat(lost).hasValue(1);
    }
}
