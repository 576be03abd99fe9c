package io.rollcall.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.rollcall.client.testing.FakeGateway;

/**
 * Keeps a session's calls from timing out. With a short heartbeat interval, a heartbeat or a registration has only one
 * second. A busy machine can exceed that, and the retry would change the calls that a test counts.
 */
final class WithoutTimeouts implements ClientInterceptor {
    private WithoutTimeouts() {}

    /** The target is an IP address, because a slow call is repeated at each further address of a host name. */
    static GatewayClientBuilder client(FakeGateway gateway, int nodeId) {
        return GatewayClient.builder()
                .target("127.0.0.1:" + gateway.port())
                .plaintextForTests(nodeId)
                .intercept(new WithoutTimeouts());
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new CheckedForwardingClientCall<>(next.newCall(method, options.withDeadline(null))) {
            @Override
            protected void checkedStart(Listener<R> listener, Metadata headers) throws StatusException {
                // The timeout of a streamed heartbeat is not a gRPC deadline, so make the session use unary calls.
                if ("KeepAlive".equals(method.getBareMethodName())) {
                    throw Status.UNIMPLEMENTED.asException();
                }
                delegate().start(listener, headers);
            }
        };
    }
}
