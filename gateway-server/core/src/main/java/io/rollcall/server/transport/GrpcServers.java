package io.rollcall.server.transport;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.util.List;

/** Utilities shared by the gateway's gRPC servers. */
public final class GrpcServers {
    private GrpcServers() {}

    /** Adds interceptors so that a call passes through them in list order. */
    public static void intercept(NettyServerBuilder builder, List<ServerInterceptor> outermostFirst) {
        // gRPC runs interceptors in the reverse of the order in which they were added.
        for (int i = outermostFirst.size() - 1; i >= 0; i--) {
            builder.intercept(outermostFirst.get(i));
        }
    }

    /**
     * Starts the server.
     *
     * @param options the command-line options that set the address, for use in the error message
     * @throws IllegalArgumentException if the address cannot be bound
     */
    public static void start(Server server, String host, int port, String options) {
        try {
            server.start();
        } catch (IOException e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            throw new IllegalArgumentException(
                    "cannot listen on " + HostPort.text(host, port) + " (" + reason.getMessage()
                            + "); choose another address with " + options,
                    e);
        }
    }
}
