package io.rollcall.client;

import io.grpc.CallCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects in plaintext and without a token, for tests against a fake gateway. Only loopback addresses are allowed. */
final class PlaintextDialer implements Dialer {

    private final CallLimits limits;
    private final List<ClientInterceptor> interceptors;

    PlaintextDialer(CallLimits limits, List<ClientInterceptor> interceptors) {
        this.limits = limits;
        this.interceptors = interceptors;
    }

    @Override
    public ManagedChannel dial(Target target) {
        if (!target.isLoopback()) {
            throw new IllegalArgumentException(
                    "cannot connect to " + target + " without TLS: only loopback addresses are allowed");
        }
        return LenientResolver.channelBuilder(target)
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
