package io.rollcall.server.transport;

import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.net.HostPort;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.HandshakeFailure.Reason;
import io.rollcall.server.identity.PeerTrust;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Mutual TLS between gateways: this one's certificate for others, and the trust in theirs. Thread-safe. */
public final class PeerTls {
    private static final Logger log = LoggerFactory.getLogger(PeerTls.class);

    /** Beyond gRPC's own 4 MiB: the reply to a registration lists all nodes. */
    static final int LARGEST_MESSAGE = 1 << 30;

    private final GatewayConfig config;
    private final PeerTrust trust;
    private final Clock clock;
    private final RenewableTls server;
    private volatile ServerCertificate own;

    /** The connections to other gateways, each with the one that it has reached, once it has. */
    private final Map<ManagedChannel, AtomicReference<PeerTrust.@Nullable Peer>> outgoing = new ConcurrentHashMap<>();

    /** Why certificates were refused in the last handshake, by the address of their gateway. */
    private final Map<String, Reason> refusals = new ConcurrentHashMap<>();

    /** @throws IllegalArgumentException if a file cannot be used; the message names it */
    public PeerTls(GatewayConfig config, PeerTrust trust, Clock clock) {
        this.config = config;
        this.trust = trust;
        this.clock = clock;
        this.own = load();
        this.server = new RenewableTls(ServerTls.context(own, trust.inAll(), config.settings()), own.facts());
    }

    private ServerCertificate load() {
        return ServerCertificate.load(
                config.get(Setting.PEER_CERTIFICATE).orElseThrow(),
                config.get(Setting.PEER_KEY).orElseThrow(),
                clock.instant());
    }

    /** Returns the SPIFFE ID of this gateway's certificate. */
    public String id() {
        return trust.ownId(own.chain().get(0));
    }

    /**
     * Reads all files anew. Open connections go on while their gateways may call.
     *
     * @throws IllegalArgumentException if one cannot be used; the message names it, and what was in force stays
     */
    public void renew() {
        ServerCertificate renewed = load();
        String named = trust.ownId(renewed.chain().get(0));
        if (!named.equals(id())) {
            throw new IllegalArgumentException("peer-certificate: names " + named + " (expected: " + id()
                    + ", by which the others know this gateway; another name needs a restart)");
        }
        SslContext context = ServerTls.context(renewed, trust.inAll(), config.settings());
        trust.renew(config); // what can fail comes before what takes effect
        server.renew(context, renewed.facts());
        own = renewed;
    }

    SslContext server() {
        return server;
    }

    /**
     * Returns a connection to another gateway; it is opened with the first call.
     *
     * @param id the SPIFFE ID that its certificate must have
     */
    public ManagedChannel connect(HostPort address, String id) {
        AtomicReference<PeerTrust.@Nullable Peer> reached = new AtomicReference<>();
        X509ExtendedTrustManager inPeer = trust.in(
                id,
                accepted -> {
                    reached.set(accepted);
                    refusals.remove(address.toString());
                },
                reason -> refusals.put(address.toString(), reason));
        ManagedChannel channel = NettyChannelBuilder.forAddress(address.host(), address.port())
                .sslContext(client(inPeer))
                .maxInboundMessageSize(LARGEST_MESSAGE)
                .directExecutor()
                .build();
        outgoing.put(channel, reached);
        return channel;
    }

    /** Returns whether the gateway at this {@code host:port} has last shown a certificate that is on a revocation list. */
    public boolean isWithdrawn(String address) {
        return refusals.get(address) == Reason.CERTIFICATE_WITHDRAWN;
    }

    /** Closes the connections to gateways whose certificates were withdrawn or have expired since (I2). Call it every second. */
    public void sweep() {
        outgoing.keySet().removeIf(ManagedChannel::isTerminated);
        outgoing.forEach((channel, reached) -> {
            try {
                Optional.ofNullable(reached.get()).ifPresent(PeerTrust.Peer::require);
            } catch (RefusedException e) {
                log.warn("the gateway at {} is asked no more: {}", channel.authority(), e.getMessage());
                channel.shutdownNow();
            }
        });
    }

    private SslContext client(X509ExtendedTrustManager inPeer) {
        try {
            return GrpcSslContexts.configure(
                            SslContextBuilder.forClient().keyManager(own.key(), own.chain()), SslProvider.OPENSSL)
                    .keyStoreType(ServerTls.KEY_STORE_TYPE)
                    .trustManager(inPeer)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("a certificate that servers take is refused for clients", e);
        }
    }
}
