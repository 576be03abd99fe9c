package io.rollcall.pem;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A certificate chain in the order that TLS requires: the leaf first, then each certificate's issuer (RFC 8446 §4.4.2).
 * The source file may list certificates in any order, and may include roots, duplicates and unrelated certificates.
 *
 * <pre>
 *   certificates in the file: root, leaf, intermediate, duplicate of leaf, unrelated
 *   path:                     leaf, intermediate, root
 *   skipped:                  duplicate of leaf, unrelated
 * </pre>
 *
 * @param path the leaf (the certificate that matches the private key), followed by the leaf's issuers; never empty
 * @param skipped the certificates that are not part of the path, in file order
 */
public record CertificateChain(List<X509Certificate> path, List<X509Certificate> skipped) {
    public CertificateChain {
        if (path.isEmpty()) {
            throw new IllegalArgumentException("a chain must contain at least one certificate");
        }
        path = List.copyOf(path);
        skipped = List.copyOf(skipped);
    }

    /**
     * Finds the certificate whose public key matches {@code key}, and builds its chain from {@code certificates}.
     * Returns empty if no certificate matches.
     */
    public static Optional<CertificateChain> of(List<X509Certificate> certificates, PrivateKey key) {
        return certificates.stream()
                .filter(candidate -> isKeyPair(key, candidate.getPublicKey()))
                .findFirst()
                .map(leaf -> from(leaf, certificates));
    }

    private static CertificateChain from(X509Certificate leaf, List<X509Certificate> certificates) {
        List<X509Certificate> remaining = new ArrayList<>(certificates);
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(leaf);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            path.add(last);
            remaining.remove(last);
            next = remaining.stream()
                    .filter(candidate -> !path.contains(candidate) && issued(candidate, last))
                    .findFirst();
        }
        return new CertificateChain(path, remaining);
    }

    private static boolean issued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false; // A different CA with the same name issued the certificate.
        }
    }

    /**
     * Returns whether the private key and the public key form a pair. A private key does not always include its public
     * key, so this method signs test data with the private key and verifies the signature with the public key.
     */
    private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) {
        if (!key.getAlgorithm().equals(publicKey.getAlgorithm())) {
            return false;
        }
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> key.getAlgorithm();
        };
        byte[] probe = {1, 2, 3, 4};
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(probe);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(probe);
            return signature.verify(signed);
        } catch (SignatureException _) {
            return false; // The keys have different curves or sizes.
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the private key cannot sign with " + algorithm, e);
        }
    }
}
