package io.rollcall.server.access.transport;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC server on the node port, to which tenants' nodes connect. The server requires mutual TLS and limits the
 * resources that each connection can use.
 *
 * <p>Services and interceptors run on Netty's event loops ({@code directExecutor}) and must not block. {@link #start}
 * and {@link #close} must not be called concurrently; {@link #prepareCertificate} may be called from another thread.
 */
public final class GrpcEndpoint implements AutoCloseable {
    /**
     * The flow control window of a connection, fixed at HTTP/2's initial value (RFC 9113 §6.9.2). By default, gRPC
     * grows the window with the bandwidth, which could cost megabytes per connection.
     */
    private static final int WINDOW_BYTES = 65_535;

    private static final int MAX_MESSAGE_BYTES = 64 << 10;
    private static final int MAX_CALLS_PER_CONNECTION = 100;

    /**
     * The number of calls that a client may cancel on one connection within {@link #RESET_WINDOW_SECONDS}. The limit
     * protects against the HTTP/2 rapid reset attack.
     */
    private static final int MAX_RESETS = 500;

    private static final int RESET_WINDOW_SECONDS = 10;
    private static final int KEEPALIVE_TIMEOUT_SECONDS = 20;

    /** The time that open calls have to complete after their connection has reached its maximum age. */
    private static final int CONNECTION_AGE_GRACE_SECONDS = 10;

    private final Settings settings;
    private final Duration drainTimeout;
    private final ClientTrustManager trust;
    private final Clock clock;
    private final ReloadableSslContext tls;
    private final SocketTracker sockets;
    private final Server server;
    private volatile int port;

    /**
     * Creates an endpoint that is not yet listening.
     *
     * @param drainTimeout how long open calls may continue after {@link #close} is called
     * @param sockets tracks the accepted sockets; closing this endpoint also closes the tracker
     * @param connectionFilter the filter that is notified of each connection after its handshake
     * @param interceptors the interceptors for all services, outermost first
     * @param tracers the tracers for every call, including calls to unknown methods
     * @param clock the clock for checking the validity period of the server certificate
     * @throws IllegalArgumentException if the certificate or key cannot be used; the message names the file and a
     *     remedy
     * @throws IllegalStateException if the native TLS library is missing
     */
    public GrpcEndpoint(
            Settings settings,
            Duration drainTimeout,
            ClientTrustManager trust,
            SocketTracker sockets,
            ServerTransportFilter connectionFilter,
            List<ServerInterceptor> interceptors,
            List<ServerServiceDefinition> services,
            List<ServerStreamTracer.Factory> tracers,
            Clock clock) {
        GrpcLogFilter.install();
        this.settings = settings;
        this.port = settings.get(Setting.PORT);
        this.drainTimeout = drainTimeout;
        this.trust = trust;
        this.clock = clock;
        this.sockets = sockets;
        ServerCertificate certificate = ServerCertificate.load(
                settings.get(Setting.TLS_CERTIFICATE), settings.get(Setting.TLS_KEY_FILE), clock.instant());
        this.tls = new ReloadableSslContext(ServerTls.context(certificate, trust, settings), certificate.chainInfo());
        NettyServerBuilder builder = sockets.serverBuilder(settings.get(Setting.HOST), settings.get(Setting.PORT))
                .sslContext(tls)
                .handshakeTimeout(settings.get(Setting.HANDSHAKE_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS)
                .maxInboundMetadataSize(settings.get(Setting.MAX_HEADER_SIZE))
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .flowControlWindow(WINDOW_BYTES)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .maxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS)
                .permitKeepAliveTime(settings.get(Setting.KEEPALIVE_MIN_TIME).toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(settings.get(Setting.KEEPALIVE_INTERVAL).toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .maxConnectionAge(settings.get(Setting.MAX_CONNECTION_AGE).toMillis(), TimeUnit.MILLISECONDS)
                .maxConnectionAgeGrace(CONNECTION_AGE_GRACE_SECONDS, TimeUnit.SECONDS)
                .fallbackHandlerRegistry(new UnknownMethodRegistry())
                .decompressorRegistry(LazyGzipDecompressor.REGISTRY);
        tracers.forEach(factory -> builder.addStreamTracerFactory(OutOfMemoryGuard.around(factory)));
        this.server = GrpcServers.build(builder, connectionFilter, interceptors, services);
    }

    /**
     * Starts listening.
     *
     * @throws IllegalArgumentException if the address cannot be bound
     */
    public GrpcEndpoint start() {
        GrpcServers.start(server, settings.get(Setting.HOST), settings.get(Setting.PORT), "--host and --port");
        port = server.getPort();
        return this;
    }

    /**
     * Loads a replacement server certificate and returns an action that activates it for new connections. The action
     * cannot fail and does not affect open connections.
     *
     * @throws IllegalArgumentException if the certificate or key cannot be used; the message names the file and a
     *     remedy
     */
    public Runnable prepareCertificate(Path certificate, Path privateKey) {
        ServerCertificate renewed = ServerCertificate.load(certificate, privateKey, clock.instant());
        SslContext context = ServerTls.context(renewed, trust, settings);
        return () -> tls.replace(context, renewed.chainInfo());
    }

    /** Returns the certificate chain that is presented to new connections, leaf first. */
    public List<CertificateInfo> certificates() {
        return tls.certificates();
    }

    /** Returns the bound port. Before {@link #start}, returns the configured port, where 0 means any free port. */
    public int port() {
        return port;
    }

    /** Stops accepting connections and sends GOAWAY (RFC 9113 §6.8), so that clients send new calls elsewhere. */
    public void stopAccepting() {
        server.shutdown();
    }

    /** Stops the server as described in {@link GrpcServers#stop}, and then stops its event loops. */
    @Override
    public void close() {
        GrpcServers.stop(server, drainTimeout);
        sockets.close();
    }
}
