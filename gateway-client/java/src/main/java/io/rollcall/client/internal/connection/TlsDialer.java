package io.rollcall.client.internal.connection;

import io.grpc.CallCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.credentials.BearerToken;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.GatewayTrustManager;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.internal.credentials.Validity;
import io.rollcall.pem.CertificateChain;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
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
 * Creates channels that use mutual TLS 1.3 or 1.2. The certificate, key and CA files are read once, when the dialer is
 * created. The token file is reloaded whenever it changes, unless the new token is bound to a different certificate.
 */
public final class TlsDialer implements Dialer {

    /**
     * The interval between HTTP/2 keepalive pings while a call is open. The pings let an idle watch detect a dead
     * gateway. The gateway permits at most one ping every 10 s.
     */
    private static final Duration KEEPALIVE_INTERVAL = Duration.ofSeconds(30);

    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(10);

    private final SpiffeId identity;
    private final PrivateKeyEntry key;
    private final Validity certificate;
    private final NodeCredentials files;
    private final SslContext tls;
    private final BearerToken token;
    private final @Nullable String serverName;
    private final CallLimits limits;
    private final List<ClientInterceptor> interceptors;

    /**
     * Reads the credential files and creates a dialer for them.
     *
     * @throws CredentialsException if a file cannot be used, or the key or token does not match the certificate
     */
    public TlsDialer(
            NodeCredentials files,
            @Nullable String serverName,
            CallLimits limits,
            List<ClientInterceptor> interceptors) {
        this.files = files;
        this.serverName = serverName;
        this.limits = limits;
        this.interceptors = interceptors;
        PrivateKey privateKey = CredentialFile.privateKey(files.key());
        // Check that the private key matches the client certificate. During a renewal, one file may be replaced before
        // the other, and using the mismatched pair would break a working connection.
        X509Certificate[] chain = CertificateChain.of(CredentialFile.certificates(files.certificate()), privateKey)
                .orElseThrow(() -> new CredentialsException(files.key() + " does not match " + files.certificate()))
                .path()
                .toArray(X509Certificate[]::new);
        this.key = new PrivateKeyEntry(privateKey, chain);
        this.identity = SpiffeId.of(chain[0], files.certificate());
        this.certificate = new Validity(
                files.certificate(),
                chain[0].getNotBefore().toInstant(),
                chain[0].getNotAfter().toInstant());
        this.token = new BearerToken(files.token(), chain[0]);
        try {
            // Let gRPC choose the TLS provider. It falls back to the JDK's if Netty cannot load BoringSSL, for example
            // because the temporary directory is mounted with noexec.
            this.tls = GrpcSslContexts.forClient()
                    .protocols("TLSv1.3", "TLSv1.2")
                    .keyManager(privateKey, chain)
                    // Use JKS for Netty's in-memory key store. The default, PKCS12, would spend 10,000 key derivation
                    // rounds on encrypting a key that never leaves memory.
                    .keyStoreType("JKS")
                    .trustManager(GatewayTrustManager.of(CredentialFile.certificates(files.caCertificates())))
                    .build();
        } catch (SSLException e) {
            throw new CredentialsException("cannot use " + files.certificate() + " for TLS: " + e.getMessage(), e);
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
            throw new CredentialsException(files.certificate() + " now contains the identity " + identity.uri()
                    + ", but a running client cannot change its identity from " + expected.uri());
        }
        return this;
    }

    public SpiffeId identity() {
        return identity;
    }

    public PrivateKeyEntry key() {
        return key;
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
        // By this machine's clock, the certificate or token may be expired or not yet valid. That clock may be wrong,
        // so report this as the cause of the failure only if the gateway has actually refused the credentials.
        return invalidity()
                .or(() -> token.validity().flatMap(TlsDialer::expiry))
                .filter(fault -> ConnectionFault.refusesCredentials(failure))
                .map(fault -> new ConnectionFault("gateway " + target + ": " + fault.message(), fault.isTransient()))
                .or(() -> ConnectionFault.of(failure, target, files));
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
