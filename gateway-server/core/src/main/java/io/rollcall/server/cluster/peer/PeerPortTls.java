package io.rollcall.server.cluster.peer;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.access.expiry.ExpiringFile;
import io.rollcall.server.access.transport.HostChannels;
import io.rollcall.server.access.transport.ReloadableSslContext;
import io.rollcall.server.access.transport.ServerTls;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.system.Problems;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages mutual TLS between gateways. This class presents this gateway's certificate to the other gateways (its peers)
 * and validates their certificates. This class is thread-safe.
 */
public final class PeerPortTls {
    private static final Logger log = LoggerFactory.getLogger(PeerPortTls.class);

    /**
     * The maximum size of a message between gateways. It exceeds gRPC's default of 4 MiB because the reply to a
     * forwarded node registration lists all nodes of the namespace.
     */
    static final int MAX_MESSAGE_BYTES = 1 << 30;

    private final GatewayConfig config;
    private final PeerTrust trust;
    private final Clock clock;
    private final ReloadableSslContext serverContext;
    private volatile ServerCertificate certificate;

    /**
     * Maps each outgoing channel to the authenticated gateway at its other end. The {@code AtomicReference} holds null
     * until the channel's first handshake succeeds.
     */
    private final Map<ManagedChannel, AtomicReference<PeerTrust.@Nullable Peer>> outgoing = new ConcurrentHashMap<>();

    /**
     * Maps a peer's address to the reason why this gateway refused the peer's certificate. The entry is removed when a
     * later handshake accepts the certificate.
     */
    private final Map<String, Reason> refusals = new ConcurrentHashMap<>();

    /**
     * Records misrouted connections. The key is the SPIFFE ID that this gateway expected and the address that it
     * connected to. The value is the SPIFFE ID of the different gateway that answered.
     */
    private final Map<Map.Entry<String, HostPort>, String> otherGateways = new ConcurrentHashMap<>();

    /** @throws IllegalArgumentException if a file cannot be used; the message names the file */
    public PeerPortTls(GatewayConfig config, PeerTrust trust, Clock clock) {
        this.config = config;
        this.trust = trust;
        this.clock = clock;
        this.certificate = load();
        this.serverContext = new ReloadableSslContext(
                ServerTls.context(certificate, trust.trustManagerForAnyPeer(), config.settings()),
                certificate.chainInfo());
    }

    /**
     * Checks that the peer credentials are configured. Reading the configuration does not check this, because commands
     * such as {@code backup} use etcd without opening the peer port.
     *
     * @throws IllegalArgumentException if settings are missing; the message names them
     */
    public static void requireConfigured(GatewayConfig config) {
        List<String> missing = Stream.of(Setting.PEER_CERTIFICATE, Setting.PEER_KEY_FILE, Setting.PEER_CA)
                .filter(setting -> config.get(setting).isEmpty())
                .map(Setting::name)
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(String.join(", ", missing)
                    + ": missing (store is etcd, so gateways connect to each other with mutual TLS; set peer-ca, and"
                    + " either peer-certificate and peer-key-file, or tls-ca-key-file to issue them)");
        }
    }

    /** Reports each problem with the peer certificate, key, CAs and CRLs that would prevent a start. */
    public static void check(GatewayConfig config, Clock clock, Problems problems) {
        if (!problems.check(() -> requireConfigured(config))) {
            return;
        }
        if (config.issuesPeerCertificate()) {
            // The gateway issues its own peer certificate when it starts, so only the CAs and CRLs can be checked now.
            problems.check(() -> new PeerTrust(config, clock));
            return;
        }
        ServerCertificate.check(
                config.get(Setting.PEER_CERTIFICATE).orElseThrow(),
                config.get(Setting.PEER_KEY_FILE).orElseThrow(),
                Setting.PEER_KEY_FILE,
                clock.instant(),
                problems);
        problems.check(() -> new PeerPortTls(config, new PeerTrust(config, clock), clock).id());
    }

    private ServerCertificate load() {
        return ServerCertificate.load(
                config.get(Setting.PEER_CERTIFICATE).orElseThrow(),
                config.get(Setting.PEER_KEY_FILE).orElseThrow(),
                Setting.PEER_KEY_FILE,
                clock.instant());
    }

    /** Returns the SPIFFE ID of this gateway's certificate. */
    public String id() {
        return trust.ownId(certificate.chain().getFirst());
    }

    /**
     * Reloads the certificate, key and trust material. A connection stays open as long as the peer gateway remains
     * trusted.
     *
     * @throws IllegalArgumentException if a file cannot be used. The message names the file, and the previous
     *     configuration stays active.
     */
    public void reload() {
        ServerCertificate renewed = load();
        String renewedId = trust.ownId(renewed.chain().getFirst());
        if (!renewedId.equals(id())) {
            throw new IllegalArgumentException("peer-certificate: the new certificate has the SPIFFE ID " + renewedId
                    + ", but the other gateways know this gateway as " + id()
                    + "; changing the ID requires a restart");
        }
        SslContext context = ServerTls.context(renewed, trust.trustManagerForAnyPeer(), config.settings());
        trust.reload(config); // No later step can fail, so the reload is all or nothing.
        serverContext.replace(context, renewed.chainInfo());
        certificate = renewed;
    }

    /**
     * Returns the certificate, CAs and CRLs that the peer port currently uses, so that their expiry can be monitored.
     */
    public List<ExpiringFile> expiringFiles() {
        return Stream.concat(
                        ExpiringFile.ofChain(Setting.PEER_CERTIFICATE, certificate.chainInfo()),
                        ExpiringFile.ofTrust(Optional.empty(), trust.material()))
                .toList();
    }

    SslContext serverContext() {
        return serverContext;
    }

    /**
     * Returns a channel to another gateway. The channel connects on the first call.
     *
     * @param id the SPIFFE ID that the peer's certificate must have
     */
    public ManagedChannel connect(HostPort address, String id, ClientInterceptor... interceptors) {
        AtomicReference<PeerTrust.@Nullable Peer> authenticatedPeer = new AtomicReference<>();
        X509ExtendedTrustManager trustManager = trust.trustManagerFor(
                id,
                accepted -> {
                    authenticatedPeer.set(accepted);
                    refusals.remove(address.toString());
                    otherGateways.remove(Map.entry(id, address));
                },
                reason -> refusals.put(address.toString(), reason),
                other -> otherGateways.put(Map.entry(id, address), other));
        ManagedChannel channel = HostChannels.builder(address)
                .sslContext(clientContext(trustManager))
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .directExecutor()
                .intercept(interceptors)
                .build();
        outgoing.put(channel, authenticatedPeer);
        return channel;
    }

    /**
     * Returns whether the gateway at this {@code host:port} presented a revoked certificate in the most recent
     * handshake.
     */
    public boolean isRevoked(String address) {
        return refusals.get(address) == Reason.CERTIFICATE_REVOKED;
    }

    /**
     * If the last connection to the peer's address reached a different gateway than the intended peer, returns the
     * SPIFFE ID of that gateway. Otherwise returns empty.
     */
    Optional<String> reachedInsteadOf(PeerAddress peer) {
        return Optional.ofNullable(otherGateways.get(Map.entry(peer.id(), peer.address())));
    }

    /**
     * Closes the channels to gateways whose certificates have been revoked or have expired since the handshake (I2).
     * Should be called every second.
     */
    public void sweep() {
        outgoing.keySet().removeIf(ManagedChannel::isTerminated);
        outgoing.forEach((channel, authenticatedPeer) -> {
            try {
                Optional.ofNullable(authenticatedPeer.get()).ifPresent(PeerTrust.Peer::requireValid);
            } catch (RefusedException e) {
                log.atWarn()
                        .addKeyValue("reason", e.refusal())
                        .log("closing the connection to the gateway at {}: {}", channel.authority(), e.getMessage());
                channel.shutdownNow();
            }
        });
    }

    private SslContext clientContext(X509ExtendedTrustManager trustManager) {
        try {
            return GrpcSslContexts.configure(
                            SslContextBuilder.forClient().keyManager(certificate.key(), certificate.chain()),
                            SslProvider.OPENSSL)
                    .keyStoreType(ServerTls.KEY_STORE_TYPE)
                    .trustManager(trustManager)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS for outgoing connections to other gateways", e);
        }
    }
}
