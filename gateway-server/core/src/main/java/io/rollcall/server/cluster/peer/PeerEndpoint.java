package io.rollcall.server.cluster.peer;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.server.access.transport.GrpcServers;
import io.rollcall.server.access.transport.SocketTracker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC server on the peer port, to which other gateways connect. Services run on Netty's event loops and must not
 * block. This class is not thread-safe.
 */
final class PeerEndpoint implements AutoCloseable {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private final SocketTracker sockets;
    private final Server server;

    /**
     * Starts listening.
     *
     * @param port the port to listen on, or 0 for any free port
     * @param sockets tracks the accepted sockets; closing this endpoint also closes the tracker
     * @param connectionFilter the filter that is notified of each connection after its handshake
     * @param interceptors the interceptors for all services, outermost first
     * @throws IllegalArgumentException if the address cannot be bound
     */
    PeerEndpoint(
            String host,
            int port,
            PeerPortTls tls,
            SocketTracker sockets,
            ServerTransportFilter connectionFilter,
            List<ServerInterceptor> interceptors,
            List<ServerServiceDefinition> services) {
        this.sockets = sockets;
        NettyServerBuilder builder = sockets.serverBuilder(host, port)
                .sslContext(tls.serverContext())
                .handshakeTimeout(HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .maxInboundMessageSize(PeerPortTls.MAX_MESSAGE_BYTES);
        this.server = GrpcServers.build(builder, connectionFilter, interceptors, services);
        GrpcServers.start(server, host, port, "--peer-port");
    }

    /** Returns the bound port. */
    int port() {
        return server.getPort();
    }

    /** Stops accepting calls, and cancels the calls that are still open after a short drain timeout. */
    @Override
    public void close() {
        GrpcServers.stop(server, DRAIN_TIMEOUT);
        sockets.close();
    }
}
