package io.rollcall.client;

import io.grpc.CallCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Dials in plaintext without a token, to loopback addresses only; for tests against a fake. */
final class PlaintextDialer implements Dialer {

    private final Limits limits;
    private final List<ClientInterceptor> interceptors;

    PlaintextDialer(Limits limits, List<ClientInterceptor> interceptors) {
        this.limits = limits;
        this.interceptors = interceptors;
    }

    @Override
    public ManagedChannel dial(Target target) {
        if (!target.isLoopback()) {
            throw new IllegalArgumentException("plaintext target: " + target + " (expected: a loopback address)");
        }
        return NettyChannelBuilder.forAddress(target.host(), target.port())
                .usePlaintext()
                .maxInboundMessageSize(limits.maxMessageBytes())
                .intercept(interceptors)
                .disableServiceConfigLookUp()
                .build();
    }

    @Override
    public Optional<ConnectionFault> fault(Target target, StatusRuntimeException failure) {
        return Optional.empty();
    }

    @Override
    public @Nullable CallCredentials token() {
        return null;
    }

    @Override
    public List<Validity> credentials() {
        return List.of();
    }
}
