package io.rollcall.issuer;

import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;

/** Encodes and decodes PEM text (RFC 7468) that contains a single block. */
public final class PemText {
    private PemText() {}

    public static String of(X509Certificate certificate) {
        try {
            return Pem.format("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("Cannot encode the certificate", e);
        }
    }

    /** Formats a private key as PKCS#8. */
    public static String of(PrivateKey key) {
        return Pem.format("PRIVATE KEY", key.getEncoded());
    }

    public static String ofCrl(byte[] der) {
        return Pem.format("X509 CRL", der);
    }

    public static X509Certificate certificate(String pem) throws GeneralSecurityException {
        try {
            return Pem.certificates(bytes(pem)).getFirst();
        } catch (PemException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    public static ECPrivateKey key(String pem) throws GeneralSecurityException {
        try {
            if (Pem.privateKey(bytes(pem)) instanceof ECPrivateKey key) {
                return key;
            }
        } catch (PemException e) {
            throw new InvalidKeyException(e.getMessage(), e);
        }
        throw new InvalidKeyException("the private key is not an EC key");
    }

    private static byte[] bytes(String pem) {
        return pem.getBytes(StandardCharsets.US_ASCII);
    }
}
