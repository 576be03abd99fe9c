package io.rollcall.server.access.transport;

import com.google.common.base.Throwables;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.pem.CertificateChain;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.base.system.Problems;
import io.rollcall.tls.ServerTrust;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;

/** Configures connections to etcd, with the same PEM and address parsers as the gateway's other connections. */
public final class EtcdTransport {
    private EtcdTransport() {}

    /**
     * Loads the TLS files, and returns a builder for a gRPC channel to one etcd member.
     *
     * @param member the name for which the member's certificate must be valid
     * @param socket the resolved address to connect to
     * @param ca the file with etcd's CAs, or empty to connect without TLS
     * @param key the file with the private key of the gateway's client certificate. Required if {@code certificate} is
     *     present.
     * @throws IllegalArgumentException if a file cannot be used; the message names the setting and the file
     */
    public static ManagedChannelBuilder<?> builder(
            HostPort member,
            InetSocketAddress socket,
            Optional<Path> ca,
            Optional<Path> certificate,
            Optional<Path> key) {
        // gRPC rejects a socket address whose host name contains an underscore, such as etcd_1. Connect to the bare IP
        // address instead, and pass the host name separately as the channel's authority.
        InetAddress unnamed = InetAddress.ofLiteral(socket.getAddress().getHostAddress());
        NettyChannelBuilder channel = NettyChannelBuilder.forAddress(new InetSocketAddress(unnamed, socket.getPort()))
                .overrideAuthority(member.toString());
        if (ca.isEmpty()) {
            return channel.usePlaintext();
        }
        SslContextBuilder tls = GrpcSslContexts.forClient().keyStoreType(ServerTls.KEY_STORE_TYPE);
        certificate.ifPresent(file -> addCertificate(tls, file, key.orElseThrow()));
        try {
            X509TrustManager trust = ServerTrust.trustManager(PemFile.certificates("etcd-ca", ca.get()));
            tls.trustManager(Host.isUriHost(member.host()) ? trust : new LenientNameTrustManager(trust, member.host()));
            return channel.sslContext(tls.build());
        } catch (GeneralSecurityException | SSLException e) {
            throw new IllegalArgumentException(
                    "the TLS library rejected etcd-ca, etcd-certificate or etcd-key-file: " + e.getMessage(), e);
        }
    }

    /**
     * Checks the TLS files for etcd, and adds an error to {@code problems} for every unusable file. In contrast,
     * {@link #builder} throws at the first unusable file.
     */
    public static void checkFiles(
            Optional<Path> ca, Optional<Path> certificate, Optional<Path> key, Problems problems) {
        ca.ifPresent(file -> problems.check(() -> PemFile.certificates("etcd-ca", file)));
        certificate.ifPresent(file -> problems.check(() -> PemFile.certificates("etcd-certificate", file)));
        key.ifPresent(file -> problems.check(() -> PemFile.privateKey("etcd-key-file", file)));
    }

    /** Returns whether a connection has failed because one side rejected the other's certificate or protocol. */
    public static boolean isTlsRejection(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof SSLException
                        && !(cause instanceof SslHandshakeTimeoutException)
                        && !(cause instanceof SslClosedEngineException));
    }

    private static void addCertificate(SslContextBuilder tls, Path certificate, Path keyFile) {
        PrivateKey key = PemFile.privateKey("etcd-key-file", keyFile);
        CertificateChain chain = CertificateChain.of(PemFile.certificates("etcd-certificate", certificate), key)
                .orElseThrow(() -> new IllegalArgumentException("etcd-key-file: " + keyFile
                        + " does not belong to the certificate " + certificate
                        + "; use the key for which the certificate was issued"));
        tls.keyManager(key, chain.path());
    }
}
