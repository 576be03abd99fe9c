package io.rollcall.pem;

import io.rollcall.pem.PemBlock.Kind;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads PEM files (RFC 7468). Every block of a file is read, or the file is refused with the block's name. The only
 * exception is that a file may hold a private key beside other content. Thread-safe.
 */
public final class Pem {
    private Pem() {}

    /** Decodes the certificates or revocation lists in one DER object. */
    private interface Decoder {
        Collection<?> decode(CertificateFactory factory, ByteArrayInputStream der) throws GeneralSecurityException;
    }

    /**
     * Parses the content of a PEM or DER file and returns all its certificates, in file order.
     *
     * @throws PemException if there is no certificate, or if a block is damaged or of another kind
     */
    public static List<X509Certificate> certificates(byte[] content) throws PemException {
        String expected = "a 'BEGIN CERTIFICATE' PEM block";
        return decodeAll(content, Kind.CERTIFICATE, "certificate", expected, CertificateFactory::generateCertificates)
                .stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    /**
     * Parses the content of a PEM or DER file and returns all its certificate revocation lists (CRLs), in file order.
     *
     * @throws PemException if there is no CRL, or if a block is damaged or of another kind
     */
    public static List<X509CRL> revocationLists(byte[] content) throws PemException {
        String expected = "DER or a 'BEGIN X509 CRL' PEM block";
        return decodeAll(content, Kind.REVOCATION_LIST, "revocation list", expected, CertificateFactory::generateCRLs)
                .stream()
                .map(X509CRL.class::cast)
                .toList();
    }

    /**
     * Returns the unencrypted private key. Supports EC, RSA and Ed25519 keys in PKCS#8, SEC1 or PKCS#1 format.
     *
     * @throws PemException unless there is exactly one usable key; the message never includes key material
     */
    public static PrivateKey privateKey(byte[] content) throws PemException {
        return PrivateKeyBlock.read(PemBlock.all(content));
    }

    /**
     * Prepares one of the two files that hold CAs and their revocation lists. Each may repeat blocks of the other, as
     * when both are the same file. A repeated block has its effect there, so this method removes it.
     *
     * @param holdsRevocationLists whether {@code content} is the file of the revocation lists
     */
    public static byte[] withoutRepeats(byte[] content, boolean holdsRevocationLists, byte[] other)
            throws PemException {
        Kind foreign = holdsRevocationLists ? Kind.CERTIFICATE : Kind.REVOCATION_LIST;
        List<PemBlock> blocks = Der.isDer(content) ? List.of() : PemBlock.all(content);
        if (blocks.stream().noneMatch(block -> block.kind() == foreign)) {
            return content;
        }
        Set<ByteBuffer> repeats = objectsOf(other, foreign);
        StringBuilder text = new StringBuilder();
        for (PemBlock block : blocks) {
            if (block.kind() == foreign && !repeats.contains(ByteBuffer.wrap(block.der()))) {
                return content; // The caller's parser refuses this block.
            } else if (block.kind() != foreign && block.kind() != Kind.KEY) {
                text.append(format(block.label(), block.der()));
            }
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Set<ByteBuffer> objectsOf(byte[] content, Kind kind) {
        Set<ByteBuffer> objects = new HashSet<>();
        try {
            if (Der.isDer(content)) {
                Der.split(content).forEach(der -> objects.add(ByteBuffer.wrap(der)));
                return Set.copyOf(objects);
            }
            for (PemBlock block : PemBlock.all(content)) {
                if (block.kind() == kind) {
                    objects.add(ByteBuffer.wrap(block.der()));
                }
            }
            return Set.copyOf(objects);
        } catch (PemException damaged) {
            return Set.of(); // No block of a damaged file has an effect.
        }
    }

    /** Formats DER content as one PEM block. */
    public static String format(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private static List<Object> decodeAll(byte[] content, Kind kind, String name, String expected, Decoder decoder)
            throws PemException {
        List<Object> found = new ArrayList<>();
        List<PemBlock> blocks = List.of();
        if (Der.isDer(content)) {
            for (byte[] der : Der.split(content)) {
                found.addAll(decode(der, "is damaged", decoder));
            }
        } else {
            blocks = PemBlock.all(content);
        }
        int number = 0;
        for (PemBlock block : blocks) {
            if (block.kind() == kind) {
                number++;
                String error = "is damaged: cannot parse " + name + " number " + number + " at line " + block.line();
                found.addAll(decode(block.der(), error, decoder));
            }
        }
        if (found.isEmpty()) {
            throw new PemException(
                    "contains no " + name + " (expected " + expected + PemBlock.describeLabels(blocks) + ")");
        }
        PemBlock.requireOnly(blocks, Set.of(kind, Kind.KEY), name);
        return found;
    }

    private static Collection<?> decode(byte[] der, String errorPrefix, Decoder decoder) throws PemException {
        try {
            Collection<?> objects =
                    decoder.decode(CertificateFactory.getInstance("X.509"), new ByteArrayInputStream(der));
            if (objects.isEmpty()) {
                throw new PemException(errorPrefix + ": it is empty");
            }
            return Set.copyOf(objects);
        } catch (GeneralSecurityException e) {
            throw new PemException(errorPrefix + ": " + e.getMessage(), e);
        }
    }
}
