package io.rollcall.client.internal.connection;

import io.grpc.CallCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.internal.credentials.BearerToken;
import io.rollcall.client.internal.credentials.GatewayTrustManager;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.internal.credentials.TlsMaterial;
import io.rollcall.client.internal.credentials.Validity;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Creates channels that use mutual TLS 1.3 or 1.2, with one certificate and the token that is current at each call.
 * They use the JDK's TLS implementation where the native library cannot be loaded, as on 32-bit ARM.
 */
public final class TlsDialer implements Dialer {

    /**
     * The interval between HTTP/2 keepalive pings while a call is open. The pings let an idle watch detect a dead
     * gateway. The gateway permits at most one ping every 10 s.
     */
    private static final Duration KEEPALIVE_INTERVAL = Duration.ofSeconds(30);

    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(10);

    private final SpiffeId identity;
    private final Validity certificate;
    private final TlsMaterial material;
    private final SslContext tls;
    private final BearerToken token;
    private final @Nullable String serverName;
    private final CallLimits limits;
    private final List<ClientInterceptor> interceptors;

    /** @throws CredentialsException if the certificate has no identity, or cannot be used for TLS */
    public TlsDialer(
            TlsMaterial material,
            BearerToken token,
            @Nullable String serverName,
            CallLimits limits,
            List<ClientInterceptor> interceptors) {
        this.material = material;
        this.token = token;
        this.serverName = serverName;
        this.limits = limits;
        this.interceptors = interceptors;
        X509Certificate leaf = material.certificate();
        this.identity = SpiffeId.of(leaf, material.certificateSource());
        this.certificate = new Validity(
                material.certificateSource(),
                leaf.getNotBefore().toInstant(),
                leaf.getNotAfter().toInstant());
        try {
            // Let gRPC choose the TLS provider. It falls back to the JDK's if Netty cannot load BoringSSL, for example
            // because the temporary directory is mounted with noexec.
            this.tls = GrpcSslContexts.forClient()
                    .protocols("TLSv1.3", "TLSv1.2")
                    .keyManager(key().getPrivateKey(), (X509Certificate[]) key().getCertificateChain())
                    // Use JKS for Netty's in-memory key store. The default, PKCS12, would spend 10,000 key derivation
                    // rounds on encrypting a key that never leaves memory.
                    .keyStoreType("JKS")
                    .trustManager(GatewayTrustManager.of(material.gatewayCas()))
                    .build();
        } catch (SSLException e) {
            throw new CredentialsException("cannot use " + certificate.file() + " for TLS: " + e.getMessage(), e);
        }
    }

    /** Returns the reason why the certificate is not valid on this machine's clock, if there is one. */
    public Optional<ConnectionFault> invalidity() {
        return Instant.now().isBefore(certificate.notBefore())
                ? Optional.of(new ConnectionFault(
                        certificate.file() + " is not valid until " + certificate.notBefore()
                                + "; check this machine's clock",
                        true))
                : expiry(certificate);
    }

    private static Optional<ConnectionFault> expiry(Validity credential) {
        return Instant.now().isAfter(credential.expiresAt())
                ? Optional.of(new ConnectionFault(
                        credential.file() + " expired at " + credential.expiresAt() + "; replace it with a new one",
                        false))
                : Optional.empty();
    }

    /** @throws CredentialsException if the certificate names another identity */
    public TlsDialer requireIdentity(SpiffeId expected) {
        if (!identity.uri().equals(expected.uri())) {
            throw new CredentialsException(certificate.file() + " now contains the identity " + identity.uri()
                    + ", but a running client cannot change its identity from " + expected.uri());
        }
        return this;
    }

    public SpiffeId identity() {
        return identity;
    }

    public PrivateKeyEntry key() {
        return material.key();
    }

    @Override
    public ManagedChannel dial(Target target, Supplier<Duration> handshakeTimeout) {
        NettyChannelBuilder channel = LenientResolver.channelBuilder(target)
                .sslContext(tls)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, limits.connectTimeoutMillis())
                .keepAliveTime(KEEPALIVE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .maxInboundMessageSize(limits.maxMessageBytes())
                .intercept(interceptors)
                .disableServiceConfigLookUp();
        if (serverName != null) {
            channel.overrideAuthority(serverName);
        }
        return NettyChannels.build(channel, handshakeTimeout);
    }

    @Override
    public Optional<ConnectionFault> fault(Target target, StatusRuntimeException failure) {
        if (failure.getStatus().getCode() == Status.Code.UNAUTHENTICATED) {
            token.onRefused();
        }
        // By this machine's clock, the certificate or token may be expired or not yet valid. That clock may be wrong,
        // so report this as the cause of the failure only if the gateway has actually refused the credentials.
        return invalidity()
                .or(() -> token.validity().flatMap(TlsDialer::expiry))
                .filter(_ -> ConnectionFault.refusesCredentials(failure))
                .map(fault -> new ConnectionFault("gateway " + target + ": " + fault.message(), fault.isTransient()))
                .or(() -> ConnectionFault.of(failure, target, material, token.source()));
    }

    @Override
    public CallCredentials token() {
        return token;
    }

    @Override
    public List<Validity> credentials() {
        return Stream.concat(Stream.of(certificate), token.validity().stream()).toList();
    }
}
