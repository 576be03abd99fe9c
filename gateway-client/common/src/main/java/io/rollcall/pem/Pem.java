package io.rollcall.pem;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Reads PEM files (RFC 7468). Surrounding text and blocks of other types are skipped, but blocks of the requested type
 * must be intact. Thread-safe.
 */
public final class Pem {
    // "X509 CERTIFICATE" is a legacy label (RFC 7468 §5.1). A "PKCS7" block can contain several certificates.
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7");
    private static final Set<String> REVOCATION_LISTS = Set.of("X509 CRL", "CRL");

    private Pem() {}

    /** Decodes the certificates or revocation lists in the DER content of one PEM block. */
    private interface Decoder {
        Collection<?> decode(CertificateFactory factory, ByteArrayInputStream der) throws GeneralSecurityException;
    }

    /**
     * Parses the content of a file and returns all its certificates, in file order. The content may be PEM or a single
     * DER object.
     *
     * @throws PemException if there is no certificate, or if a certificate cannot be parsed
     */
    public static List<X509Certificate> certificates(byte[] content) throws PemException {
        List<?> certificates =
                decodeAll(content, CERTIFICATES, "certificate", CertificateFactory::generateCertificates);
        if (certificates.isEmpty()) {
            throw new PemException("contains no certificate (expected a 'BEGIN CERTIFICATE' PEM block"
                    + PemBlock.describeLabels(PemBlock.all(content)) + ")");
        }
        return certificates.stream().map(X509Certificate.class::cast).toList();
    }

    /**
     * Returns all certificate revocation lists (CRLs) in file order. The content may be PEM or a single DER object.
     *
     * @throws PemException if there is no CRL, or if a CRL cannot be parsed
     */
    public static List<X509CRL> revocationLists(byte[] content) throws PemException {
        List<?> lists = decodeAll(content, REVOCATION_LISTS, "revocation list", CertificateFactory::generateCRLs);
        if (lists.isEmpty()) {
            throw new PemException("contains no revocation list (expected DER or a 'BEGIN X509 CRL' PEM block"
                    + PemBlock.describeLabels(PemBlock.all(content)) + ")");
        }
        return lists.stream().map(X509CRL.class::cast).toList();
    }

    /**
     * Returns the first unencrypted private key. Supports EC, RSA and Ed25519 keys in PKCS#8, SEC1 or PKCS#1 format.
     *
     * @throws PemException if there is no usable key; the message never includes key material
     */
    public static PrivateKey privateKey(byte[] content) throws PemException {
        return PrivateKeyBlock.read(PemBlock.all(content));
    }

    /** Formats DER content as one PEM block. */
    public static String format(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private static List<Object> decodeAll(byte[] content, Set<String> labels, String typeName, Decoder decoder)
            throws PemException {
        List<PemBlock> blocks = PemBlock.all(content);
        List<Object> found = new ArrayList<>();
        if (blocks.isEmpty() && content.length > 0 && content[0] == Der.SEQUENCE) {
            found.addAll(decode(content, "is damaged", decoder));
        }
        int number = 0;
        for (PemBlock block : blocks) {
            if (labels.contains(block.label())) {
                number++;
                String errorPrefix =
                        "is damaged: cannot parse " + typeName + " number " + number + " at line " + block.line();
                found.addAll(decode(block.der(), errorPrefix, decoder));
            }
        }
        return found;
    }

    private static Collection<?> decode(byte[] der, String errorPrefix, Decoder decoder) throws PemException {
        try {
            return decoder.decode(CertificateFactory.getInstance("X.509"), new ByteArrayInputStream(der));
        } catch (GeneralSecurityException e) {
            throw new PemException(errorPrefix + ": " + e.getMessage(), e);
        }
    }
}
