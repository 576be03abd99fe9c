package io.rollcall.server.access.https;

import io.rollcall.server.access.cert.ServerCertificate;
import java.io.IOException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedKeyManager;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/**
 * Builds Jetty connectors that use TLS 1.2/1.3 and negotiate HTTP/2 or HTTP/1.1 with ALPN. There is no plaintext port.
 */
public final class HttpsConnector {

    /**
     * The time after which Jetty aborts a connection or a response that makes no progress. It must be longer than the
     * timeouts in {@link ClientLimits}, or Jetty would close the connection before they take effect.
     */
    private static final Duration IDLE_TIMEOUT =
            ClientLimits.defaults().nextRequestTimeout().plusSeconds(5);
    /** The size of the kernel's accept queue, large enough that a burst of connections does not cause dropped SYNs. */
    private static final int BACKLOG = 512;
    /**
     * The limit on concurrent HTTP/2 streams per connection, set to the minimum that RFC 9113 §6.5.2 recommends. Each
     * open console page uses one stream for its live updates.
     */
    private static final int MAX_CONCURRENT_STREAMS = 100;
    /**
     * The HTTP/2 flow-control window for incoming data, kept at the protocol's default (RFC 9113 §6.9.2). The default
     * is sufficient, because every HTML form submission that the console accepts is smaller than that.
     */
    private static final int RECEIVE_WINDOW_BYTES = 65_535;

    /**
     * Few clients other than browsers resume a TLS session. By default, the JDK keeps 20,480 sessions for a
     * day, including those of every enrollment and every script.
     */
    private static final int MAX_CACHED_SESSIONS = 128;

    /**
     * The enabled cipher suites, all of which provide forward secrecy and authenticated encryption (RFC 9325 §4.2).
     * Jetty's defaults are not used because they include CBC and DHE suites.
     */
    private static final String[] CIPHERS = {
        "TLS_AES_256_GCM_SHA384",
        "TLS_AES_128_GCM_SHA256",
        "TLS_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"
    };

    private HttpsConnector() {}

    /** Returns a TLS configuration whose certificate and key can be replaced with {@link #reload}. */
    public static SslContextFactory.Server tls(KeyStore identity) {
        return tls(identity, () -> null);
    }

    /**
     * Returns a TLS configuration that can present a second certificate to browsers (see {@link ConsoleKeyManager}).
     *
     * @param forBrowsers returns that certificate, or null if there is none. It is called when the server starts, and
     *     after each {@link #reload}.
     */
    static SslContextFactory.Server tls(KeyStore identity, Supplier<@Nullable ServerCertificate> forBrowsers) {
        SslContextFactory.Server tls = new SslContextFactory.Server() {
            @Override
            public SSLParameters customize(SSLParameters parameters) {
                SSLParameters customized = super.customize(parameters);
                customized.setAlgorithmConstraints(new StrongSignatureConstraints());
                return customized;
            }

            @Override
            protected KeyManager[] getKeyManagers(KeyStore store) throws Exception {
                X509ExtendedKeyManager keys = (X509ExtendedKeyManager) super.getKeyManagers(store)[0];
                return new KeyManager[] {new ConsoleKeyManager(keys, this, forBrowsers.get())};
            }
        };
        tls.setKeyStore(identity);
        tls.setKeyStorePassword(PemIdentity.KEY_STORE_PASSWORD);
        tls.setIncludeProtocols("TLSv1.3", "TLSv1.2");
        tls.setIncludeCipherSuites(CIPHERS);
        tls.setSslSessionCacheSize(MAX_CACHED_SESSIONS);
        return tls;
    }

    /**
     * Replaces the certificate and key for new connections. Open connections are not affected.
     *
     * @throws IOException if the new certificate and key cannot be loaded, in which case the previous ones stay active
     */
    public static void reload(SslContextFactory.Server tls, KeyStore identity) throws IOException {
        KeyStore previous = tls.getKeyStore();
        try {
            tls.reload(factory -> factory.setKeyStore(identity));
        } catch (Exception e) {
            IOException failure = new IOException("cannot use the new certificate for HTTPS: " + e.getMessage(), e);
            try {
                // A failed reload can leave Jetty with no certificate at all, so load the previous one again.
                tls.reload(factory -> factory.setKeyStore(previous));
            } catch (Exception restoreFailure) {
                failure.addSuppressed(restoreFailure);
            }
            throw failure;
        }
    }

    /** Creates an HTTPS connector. The caller must add the connector to the server. */
    static ServerConnector create(
            Server server, HttpConfiguration defaults, HttpsServer settings, ConnectionLimiter connections) {
        HttpConfiguration http = new HttpConfiguration(defaults);
        http.setSendServerVersion(false);
        HeaderLimits.applyTo(http);
        // Disable Jetty's check that the requested host matches the server's certificate (the SNI host check), because
        // administrators may connect by IP address.
        http.addCustomizer(new SecureRequestCustomizer(false));
        FairHandshakes alpn = new FairHandshakes(
                settings.maxVersion() == HttpVersion.HTTP_2 ? "h2,http/1.1" : "http/1.1", server.getThreadPool());
        HTTP2ServerConnectionFactory http2 = new HTTP2ServerConnectionFactory(http);
        http2.setMaxConcurrentStreams(MAX_CONCURRENT_STREAMS);
        http2.setInitialStreamRecvWindow(RECEIVE_WINDOW_BYTES);
        http2.setInitialSessionRecvWindow(RECEIVE_WINDOW_BYTES);

        SslConnectionFactory ssl = new SslConnectionFactory(settings.tls(), alpn.getProtocol());
        ProxyHeaderConnectionFactory proxy = new ProxyHeaderConnectionFactory(settings.balancers(), ssl);
        ServerConnector connector =
                new ServerConnector(server, 1, 1, proxy, ssl, alpn, http2, HeaderLimits.http1(http));
        connector.setHost(settings.host());
        connector.setPort(settings.port());
        connector.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        connector.setAcceptQueueSize(BACKLOG);
        connections.attachTo(connector);
        return connector;
    }
}
