package io.rollcall.server.transport;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Validates a server's chain, and requires that its certificate lists a host name exactly. The JDK's own check refuses
 * every certificate for a name such as {@code etcd_1}. Wildcard names do not match.
 */
final class ExactNameTrustManager extends X509ExtendedTrustManager {
    private static final Integer DNS_NAME = 2; // The GeneralName tag, RFC 5280 §4.2.1.6

    private final X509TrustManager chains;
    private final String host;

    ExactNameTrustManager(X509TrustManager chains, String host) {
        this.chains = chains;
        this.host = host;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        chains.checkServerTrusted(chain, authType);
        Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
        if (names == null || names.stream().noneMatch(this::isHost)) {
            throw new CertificateException("the server's certificate is not valid for the host name " + host);
        }
    }

    private boolean isHost(List<?> name) {
        return DNS_NAME.equals(name.get(0)) && host.equalsIgnoreCase((String) name.get(1));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("this trust manager validates only servers");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }
}
