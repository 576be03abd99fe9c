package io.rollcall.server.transport;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.util.List;

/** What the gateway's gRPC ports have in common. */
final class GrpcServers {
    private GrpcServers() {}

    /** Adds interceptors in the order in which a call passes them. */
    static void intercept(NettyServerBuilder builder, List<ServerInterceptor> outermostFirst) {
        // The builder runs the interceptor that was added last first.
        for (int i = outermostFirst.size() - 1; i >= 0; i--) {
            builder.intercept(outermostFirst.get(i));
        }
    }

    /**
     * Begins to listen.
     *
     * @param options with which to choose another address, for the message
     * @throws IllegalArgumentException if host and port cannot be listened on
     */
    static void start(Server server, String host, int port, String options) {
        try {
            server.start();
        } catch (IOException e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            throw new IllegalArgumentException(
                    "cannot listen on " + HostPort.text(host, port) + " (" + reason.getMessage()
                            + "); choose another with " + options,
                    e);
        }
    }
}
