package io.rollcall.server.transport;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContextBuilder;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.pem.CertificateChain;
import io.rollcall.server.auth.cert.PemFile;
import io.rollcall.tls.ServerTrust;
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
     * Reads the files, and returns a builder for a channel to one etcd member.
     *
     * @param ca the file with etcd's CAs, or empty to connect without TLS
     * @param key the file with the key for {@code certificate}; must be present if the certificate is
     * @throws IllegalArgumentException if a file cannot be used; the message names the setting and the file
     */
    public static ManagedChannelBuilder<?> builder(
            HostPort member, Optional<Path> ca, Optional<Path> certificate, Optional<Path> key) {
        if (ca.isEmpty()) {
            return HostChannels.builder(member).usePlaintext();
        }
        SslContextBuilder tls = GrpcSslContexts.forClient().keyStoreType(ServerTls.KEY_STORE_TYPE);
        certificate.ifPresent(file -> addCertificate(tls, file, key.orElseThrow()));
        try {
            X509TrustManager trust = ServerTrust.trustManager(PemFile.certificates("etcd-ca", ca.get()));
            tls.trustManager(Host.isUriHost(member.host()) ? trust : new LenientNameTrustManager(trust, member.host()));
            return HostChannels.builder(member).sslContext(tls.build());
        } catch (GeneralSecurityException | SSLException e) {
            throw new IllegalArgumentException(
                    "the TLS library rejected etcd-ca, etcd-certificate or etcd-key: " + e.getMessage(), e);
        }
    }

    private static void addCertificate(SslContextBuilder tls, Path certificate, Path keyFile) {
        PrivateKey key = PemFile.privateKey("etcd-key", keyFile);
        CertificateChain chain = CertificateChain.of(PemFile.certificates("etcd-certificate", certificate), key)
                .orElseThrow(() -> new IllegalArgumentException("etcd-key: " + keyFile
                        + " does not belong to the certificate " + certificate
                        + "; use the key for which the certificate was issued"));
        tls.keyManager(key, chain.path());
    }
}
