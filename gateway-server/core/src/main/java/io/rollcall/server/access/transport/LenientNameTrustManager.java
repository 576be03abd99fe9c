package io.rollcall.server.access.transport;

import io.rollcall.server.access.cert.ChainTrustManager;
import io.rollcall.tls.HostNames;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;

/**
 * Validates a server's certificate chain, and checks that the certificate matches the expected host name. This class
 * does the name check itself, because the JDK's check always fails for a host name with an underscore, such as
 * {@code etcd_1}.
 */
final class LenientNameTrustManager extends ChainTrustManager {
    private final X509TrustManager chains;
    private final String host;

    LenientNameTrustManager(X509TrustManager chains, String host) {
        this.chains = chains;
        this.host = host;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        chains.checkServerTrusted(chain, authType);
        HostNames.verify(host, chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }
}
