package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.pem.CertificateChain;
import java.nio.file.Path;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * What a client needs for TLS with the gateway. A source is a file, or else the words with which messages name it.
 */
public record TlsMaterial(
        PrivateKeyEntry key, Path certificateSource, List<X509Certificate> gatewayCas, Path caSource) {
    /** @throws CredentialsException if a file cannot be used, or the key does not match the certificate */
    public static TlsMaterial read(NodeCredentials files) {
        PrivateKey key = CredentialFile.privateKey(files.key());
        // During a renewal, one file may be replaced before the other, and using the mismatched pair would break a
        // working connection.
        X509Certificate[] chain = CertificateChain.of(CredentialFile.certificates(files.certificate()), key)
                .orElseThrow(() -> new CredentialsException(files.key() + " does not match " + files.certificate()))
                .path()
                .toArray(X509Certificate[]::new);
        return new TlsMaterial(
                new PrivateKeyEntry(key, chain),
                files.certificate(),
                CredentialFile.certificates(files.caCertificates()),
                files.caCertificates());
    }

    public X509Certificate certificate() {
        return (X509Certificate) key.getCertificate();
    }

    /** Omits the key, which is a secret. */
    @Override
    public String toString() {
        return certificateSource.toString();
    }
}
