package io.rollcall.client.internal.connection;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Connects in plaintext and without a token, for tests against a fake gateway. Only loopback addresses are allowed. */
public record PlaintextDialer(CallLimits limits, List<ClientInterceptor> interceptors) implements Dialer {

    @Override
    public ManagedChannel dial(Target target, Supplier<Duration> handshakeTimeout) {
        target.requireLoopback();
        NettyChannelBuilder channel = LenientResolver.channelBuilder(target)
                .usePlaintext()
                .maxInboundMessageSize(limits.maxMessageBytes())
                .intercept(interceptors)
                .disableServiceConfigLookUp();
        return NettyChannels.build(channel, handshakeTimeout);
    }
}
