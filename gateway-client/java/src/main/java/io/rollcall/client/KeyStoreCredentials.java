package io.rollcall.client;

import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.KeyStores;
import io.rollcall.client.internal.credentials.TlsMaterial;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A client's key and certificate from a {@link KeyStore}, and the CAs that it trusts. The client also needs a
 * {@linkplain GatewayClientBuilder#tokenSupplier token supplier}.
 *
 * <p>The methods read their arguments at once, and keep neither a key store nor its password. To use a renewed
 * certificate, build a new client. This class is immutable and thread-safe.
 */
public final class KeyStoreCredentials {
    private static final Path CERTIFICATE = Path.of("the key store's certificate");
    private static final Path TRUST_STORE = Path.of("the trust store");

    private final TlsMaterial material;
    private final List<X509Certificate> peerCas;

    private KeyStoreCredentials(TlsMaterial material, List<X509Certificate> peerCas) {
        this.material = material;
        this.peerCas = peerCas;
    }

    /**
     * @param keyStore a loaded store with exactly one private key whose certificate has a Rollcall SPIFFE ID
     * @param password the password of that key
     * @param gatewayCas a loaded store whose trusted certificates verify the gateway
     * @throws CredentialsException if a store cannot be used, or the password is wrong
     */
    public static KeyStoreCredentials of(KeyStore keyStore, char[] password, KeyStore gatewayCas) {
        return of(keyStore, password, KeyStores.trustedCertificates(gatewayCas, "the gateway's CAs"), TRUST_STORE);
    }

    /** Like {@link #of(KeyStore, char[], KeyStore)}, but reads the gateway's CAs from a PEM file. */
    public static KeyStoreCredentials of(KeyStore keyStore, char[] password, Path gatewayCas) {
        return of(keyStore, password, CredentialFile.certificates(gatewayCas), gatewayCas);
    }

    private static KeyStoreCredentials of(
            KeyStore keyStore, char[] password, List<X509Certificate> cas, Path caSource) {
        return new KeyStoreCredentials(
                new TlsMaterial(KeyStores.identityKey(keyStore, password), CERTIFICATE, cas, caSource), List.of());
    }

    /**
     * Returns a copy for which {@link GatewayClient#peerTls} works.
     *
     * @param peerCas a loaded store whose trusted certificates are the namespace's CAs. Whoever controls one of them can
     *     pose as any node, so do not pass the JVM's trust store.
     * @throws CredentialsException if the store has no trusted certificate
     */
    public KeyStoreCredentials withPeerCas(KeyStore peerCas) {
        return new KeyStoreCredentials(material, KeyStores.trustedCertificates(peerCas, "the peers' CAs"));
    }

    /** Like {@link #withPeerCas(KeyStore)}, but reads the CAs from a PEM file. */
    public KeyStoreCredentials withPeerCas(Path peerCas) {
        return new KeyStoreCredentials(material, CredentialFile.certificates(peerCas));
    }

    TlsMaterial material() {
        return material;
    }

    List<X509Certificate> peerCas() {
        return peerCas;
    }
}
