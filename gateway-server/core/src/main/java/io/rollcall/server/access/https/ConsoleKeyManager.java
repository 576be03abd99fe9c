package io.rollcall.server.access.https;

import io.rollcall.server.access.cert.ServerCertificate;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.eclipse.jetty.util.ssl.AliasedX509ExtendedKeyManager;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.ssl.X509;
import org.jspecify.annotations.Nullable;

/**
 * Chooses between the two certificates of the console port: {@code console-certificate}, which is meant for browsers,
 * and the gateway's own certificate, which the other ports present.
 *
 * <p>A client receives {@code console-certificate} if it requests one of that certificate's host names through SNI (RFC
 * 6066 §3). A client that requests another name or none, such as a load balancer's health check, receives the gateway's
 * own certificate.
 *
 * <p>There is one exception. A client can list the CAs that it trusts in its handshake (RFC 8446 §4.2.4). If that list
 * includes the gateway's CA, the client always receives the gateway's own certificate. The {@code rollcall} command
 * sends such a list, so it can verify the server with the gateway's CA from its credentials file, {@code admin.json},
 * even if another CA has issued {@code console-certificate}.
 */
final class ConsoleKeyManager extends AliasedX509ExtendedKeyManager {
    private static final String BROWSERS = "browsers";

    private final @Nullable ServerCertificate forBrowsers;

    ConsoleKeyManager(
            X509ExtendedKeyManager gateway, SslContextFactory factory, @Nullable ServerCertificate forBrowsers) {
        super(gateway, factory);
        this.forBrowsers = forBrowsers;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
        if (forBrowsers != null && !trustsGateway(issuers) && isRequested(forBrowsers, engine)) {
            return keyType.equals(forBrowsers.key().getAlgorithm()) ? BROWSERS : null;
        }
        // Present the gateway's own certificate even if the client's list of trusted CAs does not include its issuer.
        // The client can then report an untrusted certificate, instead of a handshake that fails with no certificate.
        return super.chooseEngineServerAlias(keyType, null, engine);
    }

    private boolean trustsGateway(Principal @Nullable [] issuers) {
        return issuers != null && Stream.of("EC", "RSA").anyMatch(type -> getServerAliases(type, issuers) != null);
    }

    private static boolean isRequested(ServerCertificate certificate, SSLEngine engine) {
        X509 names = new X509(BROWSERS, certificate.chain().getFirst());
        return ((ExtendedSSLSession) engine.getHandshakeSession())
                .getRequestedServerNames().stream()
                        .flatMap(name ->
                                name instanceof SNIHostName host ? Stream.of(host.getAsciiName()) : Stream.empty())
                        .map(host -> host.toLowerCase(Locale.ROOT))
                        .anyMatch(host -> names.getHosts().contains(host)
                                || names.getWilds().contains(host.substring(host.indexOf('.') + 1)));
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return forBrowsers != null && alias.equals(BROWSERS)
                ? forBrowsers.chain().toArray(X509Certificate[]::new)
                : super.getCertificateChain(alias);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return forBrowsers != null && alias.equals(BROWSERS) ? forBrowsers.key() : super.getPrivateKey(alias);
    }
}
