package io.rollcall.server.access.transport;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.ServiceDescriptor;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Utilities shared by the gateway's gRPC servers. */
public final class GrpcServers {
    private GrpcServers() {}

    /**
     * Builds a gRPC server whose services and interceptors run directly on Netty's event loops.
     *
     * @param connectionFilter is notified of each connection after the connection's TLS handshake has succeeded
     */
    public static Server build(
            NettyServerBuilder builder,
            ServerTransportFilter connectionFilter,
            List<ServerInterceptor> outermostFirst,
            List<ServerServiceDefinition> services) {
        builder.directExecutor()
                .addTransportFilter(OutOfMemoryGuard.around(connectionFilter))
                .addServices(services.stream().map(DeferredParsing::of).toList());
        // gRPC runs interceptors in the reverse of the order in which they were added.
        outermostFirst.reversed().forEach(builder::intercept);
        return builder.build();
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

    /**
     * Stops accepting calls, waits up to the drain timeout for open calls to complete, and then cancels the rest.
     * Blocks until the server has terminated. If the thread is interrupted, open calls are canceled immediately.
     */
    public static void stop(Server server, Duration drainTimeout) {
        server.shutdown();
        try {
            if (!server.awaitTermination(drainTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
                server.shutdownNow().awaitTermination();
            }
        } catch (InterruptedException _) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Builds a gRPC service from the methods in {@code all}, with the name and schema of {@code service}. The methods
     * may use different marshallers than those that {@code service} declares.
     */
    public static ServerServiceDefinition define(ServiceDescriptor service, List<ServerMethodDefinition<?, ?>> all) {
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(service.getName()).setSchemaDescriptor(service.getSchemaDescriptor());
        all.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        all.forEach(definition::addMethod);
        return definition.build();
    }
}
