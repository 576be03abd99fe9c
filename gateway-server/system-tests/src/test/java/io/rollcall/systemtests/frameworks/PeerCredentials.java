package io.rollcall.systemtests.frameworks;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.tls.ServerTrust;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The JDK's own TLS contexts for peers of the namespace alpha, so that only the other side uses Rollcall's checks. */
record PeerCredentials(DevCerts certs) {
    SSLContext valid() throws Exception {
        return issue(alpha().nodeSpec(9));
    }

    /** Returns the peers that a node must refuse, by description. Each differs from a valid one in one respect. */
    Map<String, SSLContext> invalid() throws Exception {
        DevNamespace alpha = alpha();
        CertificateSpec node = alpha.nodeSpec(9);
        Instant now = Instant.now();
        DevNamespace beta = certs.namespace("beta");
        return new TreeMap<>(Map.of(
                "a reader", issue(node.withoutNames().uri(alpha.name().reader("9"))),
                "an operator", issue(node.withoutNames().uri(alpha.name().operator("9"))),
                "another namespace with the same CA", issue(beta.nodeSpec(9)),
                "another namespace's CA", presenting(beta.issuer().certificate(node)),
                "another trust domain", issue(node.withoutNames().uri("spiffe://example.com/ns/alpha/node/9")),
                "two identities", issue(node.uri(alpha.name().node(8))),
                "an expired certificate", issue(node.validity(now.minusSeconds(60), now.minusSeconds(30))),
                "no certificate", presenting()));
    }

    private DevNamespace alpha() {
        return certs.namespace("alpha");
    }

    SSLContext issue(CertificateSpec spec) throws Exception {
        return presenting(alpha().issuer().certificate(spec));
    }

    /** The JDK presents a chain only if it names an accepted CA, so alpha's CA is appended to each. */
    private SSLContext presenting(Credential... credentials) throws Exception {
        var ca = alpha().issuer().authority();
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (Credential credential : credentials) {
            store.setKeyEntry("peer", credential.key(), new char[0], new Certificate[] {credential.certificate(), ca});
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {ServerTrust.trustManager(List.of(ca))}, null);
        return context;
    }
}
