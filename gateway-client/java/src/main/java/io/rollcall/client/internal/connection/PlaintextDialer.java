package io.rollcall.client.internal.connection;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import java.util.List;

/** Connects in plaintext and without a token, for tests against a fake gateway. Only loopback addresses are allowed. */
public record PlaintextDialer(CallLimits limits, List<ClientInterceptor> interceptors) implements Dialer {

    @Override
    public ManagedChannel dial(Target target) {
        target.requireLoopback();
        return LenientResolver.channelBuilder(target)
                .usePlaintext()
                .maxInboundMessageSize(limits.maxMessageBytes())
                .intercept(interceptors)
                .disableServiceConfigLookUp()
                .build();
    }
}
