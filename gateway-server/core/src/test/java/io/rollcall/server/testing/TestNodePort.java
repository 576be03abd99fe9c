package io.rollcall.server.testing;

import io.grpc.BindableService;
import io.grpc.CallCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.auth.Authenticator;
import io.rollcall.server.access.auth.ConnectionSweeper;
import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.grpc.ConnectionIdentifier;
import io.rollcall.server.access.grpc.IdentityInterceptor;
import io.rollcall.server.access.permissions.AccessInterceptor;
import io.rollcall.server.access.permissions.MethodPermissions;
import io.rollcall.server.access.permissions.SubjectInterceptor;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.transport.GrpcEndpoint;
import io.rollcall.server.access.transport.SocketTracker;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.api.LegacyServiceName;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.error.RefusalInterceptor;
import io.rollcall.server.base.error.RefusalThrottle;
import io.rollcall.server.registry.Freshness;
import io.rollcall.v1.GatewayServiceGrpc;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A test gRPC server on a real TLS socket. It authenticates and authorizes calls as the gateway's node port does, and
 * then passes the calls to a service that the test provides.
 */
public final class TestNodePort implements AutoCloseable {
    /** The number of event loops. It is the same on every machine, because some tests open many sockets per loop. */
    public static final int LOOPS = 2;

    public final TokenCache tokens = new TokenCache();
    /** The number of connections that completed the TLS handshake, whether or not the client was authenticated. */
    public final AtomicInteger connections = new AtomicInteger();
    /** The number of connections that completed the TLS handshake and are still open. */
    public final AtomicInteger openConnections = new AtomicInteger();

    public final RecordingIdentityListener listener = new RecordingIdentityListener();
    public final SocketTracker sockets;

    private final Set<String> blocked = ConcurrentHashMap.newKeySet();
    private final TrustPolicies policies =
            new TrustPolicies((holder, serial) -> blocked.contains(holder + "/" + serial));
    private final DevCerts certs;
    private final GatewayConfig config;
    private final TrustPolicyLoader loader;
    private final Runnable sweep;
    private final IntSupplier trackedConnections;
    private final GrpcEndpoint endpoint;
    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor();
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Starts a server on a free port, using the {@code gateway.yaml} that was generated along with {@code certs}. */
    public TestNodePort(DevCerts certs, Clock clock, BindableService gateway) {
        this(certs, clock, gateway, Map.of());
    }

    /** Starts a server with {@code options} that override the configuration file, as command-line options do. */
    public TestNodePort(DevCerts certs, Clock clock, BindableService gateway, Map<String, String> options) {
        this.certs = certs;
        config = ConfigReader.read(certs.configuration(), options);
        loader = new TrustPolicyLoader(
                policies,
                TestQuotas.unlimitedBudget(),
                clock,
                new Alarms(clock, _ -> {}),
                listener,
                background,
                background);
        config.namespaces()
                .forEach(namespace -> loader.apply(
                        config.identity(),
                        namespace.trustOnDisk(),
                        config.ownSettings().get(namespace.name()).allowsDiscoveryWithoutToken()));
        ClientTrustManager trust = new ClientTrustManager(policies, clock);
        Connections identified = new Connections(
                policies,
                TestQuotas.of(TestQuotas.settingsIn(config)),
                trust,
                tokens,
                listener,
                Freshness.ALWAYS_CURRENT,
                clock);
        Authenticator authenticator = new Authenticator(trust, identified, tokens, listener);
        sweep = new ConnectionSweeper(identified, Runnable::run, () -> 0)::sweep;
        trackedConnections = identified::size;
        MethodPermissions permissions = new MethodPermissions();
        ServerServiceDefinition service = ServerInterceptors.intercept(gateway, new SubjectInterceptor(permissions));
        List<ServerServiceDefinition> services = List.of(
                service,
                LegacyServiceName.of(service),
                new HealthStatusManager().getHealthService().bindService(),
                ProtoReflectionServiceV1.newInstance().bindService());
        permissions.requireAll(services);
        sockets = SocketTracker.forNodes(
                LOOPS, config.get(Setting.MAX_CONNECTIONS), config.balancersOf("node"), listener, System::nanoTime);
        ConnectionIdentifier identifier = new ConnectionIdentifier(authenticator, sockets::gracefulClose);
        endpoint = new GrpcEndpoint(
                        config.settings().with(Setting.PORT, 0),
                        Duration.ofSeconds(5),
                        trust,
                        sockets,
                        new io.grpc.ServerTransportFilter() {
                            @Override
                            public io.grpc.Attributes transportReady(io.grpc.Attributes attributes) {
                                connections.incrementAndGet();
                                openConnections.incrementAndGet();
                                return identifier.transportReady(attributes);
                            }

                            @Override
                            public void transportTerminated(io.grpc.Attributes attributes) {
                                if (attributes != null) {
                                    openConnections.decrementAndGet();
                                }
                                identifier.transportTerminated(attributes);
                            }
                        },
                        List.of(
                                new RefusalInterceptor(
                                        RandomGenerator.getDefault(),
                                        new RefusalThrottle(_ -> "", System::nanoTime, background),
                                        listener,
                                        sockets.replyBudget()),
                                new IdentityInterceptor(authenticator, permissions::credentials),
                                new AccessInterceptor(permissions)),
                        services,
                        List.of(),
                        clock)
                .start();
    }

    /** Reloads a namespace's trust bundle, CRL and signing keys from their files. */
    public void reload(String namespace) {
        loader.apply(config.identity(), namespaceConfig(namespace).trustOnDisk(), false);
    }

    /** Adds a node's certificate to the blocklist, as if an administrator had blocked the certificate. */
    public void block(String namespace, int node, Credential credential) {
        blocked.add(namespace + "/node/" + node + "/"
                + credential.certificate().getSerialNumber().toString(16));
        policies.advanceGeneration(namespaceConfig(namespace).name());
    }

    public void removeNamespace(String namespace) {
        loader.drop(namespaceConfig(namespace).name());
    }

    private NamespaceConfig namespaceConfig(String name) {
        return config.namespaces().stream()
                .filter(namespace -> namespace.name().value().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Runs one round of the periodic credential check, which closes connections and streams whose credentials are no
     * longer valid.
     */
    public void sweep() {
        sweep.run();
    }

    /**
     * Returns the number of connections that the server still tracks. These are the connections that {@link #sweep}
     * checks.
     */
    public int trackedConnections() {
        return trackedConnections.getAsInt();
    }

    public int port() {
        return endpoint.port();
    }

    public ManagedChannel channel(@Nullable Credential credential, String... protocols) {
        SslContextBuilder tls = GrpcSslContexts.forClient();
        if (credential != null) {
            tls.keyManager(credential.key(), credential.certificate())
                    .keyStoreType("JKS"); // JKS is faster than PKCS12, which runs 10,000 hash iterations.
        }
        return channel(tls, protocols);
    }

    /** Returns a channel that presents the given certificates, which need not form a valid chain. */
    public ManagedChannel channel(FixedChainKeyManager keyManager, String... protocols) {
        return channel(
                GrpcSslContexts.configure(SslContextBuilder.forClient().keyManager(keyManager), SslProvider.JDK),
                protocols);
    }

    private ManagedChannel channel(SslContextBuilder tls, String... protocols) {
        try {
            tls.trustManager(certs.serverIssuer().authority());
            if (protocols.length > 0) {
                tls.protocols(protocols);
            }
            ManagedChannel channel = NettyChannelBuilder.forAddress("localhost", port())
                    .sslContext(tls.build())
                    .build();
            channels.add(channel);
            return channel;
        } catch (SSLException e) {
            throw new IllegalStateException(e);
        }
    }

    public GatewayServiceGrpc.GatewayServiceBlockingStub stub(DevCredentials credentials) {
        return stub(credentials.credential(), credentials.token());
    }

    public GatewayServiceGrpc.GatewayServiceBlockingStub stub(@Nullable Credential credential, @Nullable String token) {
        return GatewayServiceGrpc.newBlockingStub(channel(credential)).withCallCredentials(bearer(token));
    }

    /** Returns credentials that send the bearer token, or no header if the token is null. */
    public static CallCredentials bearer(@Nullable String token) {
        return authorization(token == null ? List.of() : List.of("Bearer " + token));
    }

    /** Returns credentials that send one {@code authorization} header for each value. */
    public static CallCredentials authorization(List<String> values) {
        return new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
                Metadata headers = new Metadata();
                for (String value : values) {
                    headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), value);
                }
                applier.apply(headers);
            }
        };
    }

    /** Returns the error reason from the {@code google.rpc.ErrorInfo} detail of a refused call. */
    public static String reason(io.grpc.StatusRuntimeException refused) {
        var status = io.grpc.protobuf.StatusProto.fromThrowable(refused);
        if (status == null || status.getDetailsCount() == 0) {
            return "no ErrorInfo: " + Status.fromThrowable(refused);
        }
        try {
            return status.getDetails(0).unpack(com.google.rpc.ErrorInfo.class).getReason();
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        endpoint.close();
        background.shutdownNow();
    }
}
