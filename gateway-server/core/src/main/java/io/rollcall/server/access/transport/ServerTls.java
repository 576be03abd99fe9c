package io.rollcall.server.access.transport;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.rollcall.server.access.cert.ChainTrustManager;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import java.util.List;
import javax.net.ssl.SSLException;

/**
 * Builds the TLS context of the gRPC servers. The context allows TLS 1.3. It also allows TLS 1.2, but only with cipher
 * suites that provide forward secrecy and authenticated encryption (RFC 9325 §4.2). Client certificates are required,
 * and session resumption is disabled (see {@link TlsDefaults}).
 */
public final class ServerTls {
    static {
        TlsDefaults.apply();
    }

    private static final List<String> VERSIONS_NEWEST_FIRST = List.of("1.3", "1.2");
    private static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    /**
     * The type of the in-memory key store that passes the private key to the TLS library. JKS is used instead of Netty
     * 4.2's default, PKCS12, which would run 10,000 rounds of key derivation to protect a key store that is never
     * saved.
     */
    public static final String KEY_STORE_TYPE = "JKS";

    private ServerTls() {}

    /**
     * Builds a server TLS context that presents the given certificate.
     *
     * @throws IllegalStateException if the native TLS library is unavailable. The gateway deliberately does not fall
     *     back to the JDK's TLS implementation.
     */
    public static SslContext context(ServerCertificate certificate, ChainTrustManager trust, Settings settings) {
        if (!OpenSsl.isAvailable()) {
            throw new IllegalStateException(
                    "the native TLS library (netty-tcnative) is not available on this system",
                    OpenSsl.unavailabilityCause());
        }
        try {
            return GrpcSslContexts.configure(
                            SslContextBuilder.forServer(certificate.key(), certificate.chain()), SslProvider.OPENSSL)
                    .keyStoreType(KEY_STORE_TYPE)
                    .protocols(versions(settings.get(Setting.TLS_MIN_VERSION)))
                    .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .clientAuth(ClientAuth.REQUIRE)
                    .trustManager(new AlertingTrustManager(trust))
                    .option(
                            OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES,
                            settings.get(Setting.MAX_CERTIFICATE_CHAIN_SIZE))
                    // Validate client certificates directly within the handshake. With USE_TASKS, the TLS library would
                    // suspend the handshake and hand the validation to a task, which would run on the same event loop
                    // anyway.
                    .option(OpenSslContextOption.USE_TASKS, false)
                    .build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("the TLS library rejected the server certificate: " + e.getMessage(), e);
        }
    }

    private static List<String> versions(String minVersion) {
        return VERSIONS_NEWEST_FIRST.subList(0, VERSIONS_NEWEST_FIRST.indexOf(minVersion) + 1).stream()
                .map(version -> "TLSv" + version)
                .toList();
    }
}
