package io.rollcall.server.transport;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The port where other gateways connect. Services run on netty's event loops, and must not block. Belongs to one owner.
 */
public final class PeerEndpoint implements AutoCloseable {
    private static final Duration DRAIN = Duration.ofSeconds(2);

    private final String host;
    private final int port;
    private final Server server;

    /**
     * Creates an endpoint that does not listen yet.
     *
     * @param port 0: any free one
     * @param connections notified of each connection after its handshake
     * @param outermostFirst the interceptors of all services, in the order in which a call passes them
     */
    public PeerEndpoint(
            String host,
            int port,
            PeerTls tls,
            ServerTransportFilter connections,
            List<ServerInterceptor> outermostFirst,
            List<ServerServiceDefinition> services) {
        this.host = host;
        this.port = port;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
                .sslContext(tls.server())
                .directExecutor()
                .addTransportFilter(connections)
                .maxInboundMessageSize(PeerTls.LARGEST_MESSAGE)
                .addServices(services.stream().map(DeferredParsing::of).toList());
        GrpcServers.intercept(builder, outermostFirst);
        this.server = builder.build();
    }

    /** @throws IllegalArgumentException if host and port cannot be listened on */
    public PeerEndpoint start() {
        GrpcServers.start(server, host, port, "--peer-port");
        return this;
    }

    /** Returns the port it listens on. */
    public int port() {
        return server.getPort();
    }

    /** Accepts no more calls, and lets the open ones continue for a moment. */
    @Override
    public void close() {
        server.shutdown();
        try {
            if (!server.awaitTermination(DRAIN.toMillis(), TimeUnit.MILLISECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
