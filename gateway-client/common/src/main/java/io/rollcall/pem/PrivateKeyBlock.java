package io.rollcall.pem;

import io.rollcall.pem.PemBlock.Kind;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Reads a private key from a PEM block. The JDK supports only PKCS#8, so keys in the legacy SEC1 and PKCS#1 formats are
 * converted to PKCS#8 first. cert-manager, step-ca and OpenSSL 1 write the legacy formats by default.
 *
 * <pre>
 *   PRIVATE KEY       PKCS#8 (RFC 5958)   used unchanged
 *   EC PRIVATE KEY    SEC1 (RFC 5915)
 *   RSA PRIVATE KEY   PKCS#1 (RFC 8017)
 * </pre>
 */
final class PrivateKeyBlock {
    private static final String PKCS8 = "PRIVATE KEY";
    private static final String SEC1 = "EC PRIVATE KEY";
    private static final String PKCS1 = "RSA PRIVATE KEY";
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "Ed25519");

    private static final byte[] VERSION_0 = {0};
    static final byte[] EC_PUBLIC_KEY = {0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 2, 1}; // RFC 5480 §2.1.1
    private static final byte[] RSA_ENCRYPTION = { // RFC 8017 §A.1
        0x2A, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xF7, 0x0D, 1, 1, 1
    };

    private PrivateKeyBlock() {}

    static PrivateKey read(List<PemBlock> blocks) throws PemException {
        boolean isEncrypted = false;
        PrivateKey key = null;
        for (PemBlock block : blocks) {
            if (block.label().equals("ENCRYPTED PRIVATE KEY") || block.body().contains("Proc-Type: 4,ENCRYPTED")) {
                isEncrypted = true;
            } else if (List.of(PKCS8, SEC1, PKCS1).contains(block.label())) {
                PrivateKey next = decode(block);
                if (key != null && !key.equals(next)) {
                    throw new PemException("contains a second private key in " + block + "; keep only one");
                }
                key = next;
            }
        }
        if (key != null) {
            PemBlock.requireOnly(blocks, Set.of(Kind.KEY, Kind.CERTIFICATE), "private key");
            return key;
        }
        throw new PemException(
                isEncrypted
                        ? "contains an encrypted private key, which is not supported;"
                                + " decrypt it with 'openssl pkey -in OLD -out NEW'"
                        : "contains no private key (expected a 'BEGIN PRIVATE KEY' PEM block"
                                + PemBlock.describeLabels(blocks) + ")");
    }

    private static PrivateKey decode(PemBlock block) throws PemException {
        byte[] encoded = block.der();
        byte[] pkcs8 = encoded;
        try {
            pkcs8 = switch (block.label()) {
                case SEC1 -> wrap(EC_PUBLIC_KEY, curve(encoded), encoded);
                case PKCS1 -> wrap(RSA_ENCRYPTION, Der.of(Der.NULL), encoded);
                default -> encoded;
            };
            PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(pkcs8);
            for (String algorithm : ALGORITHMS) {
                try {
                    return KeyFactory.getInstance(algorithm).generatePrivate(spec);
                } catch (GeneralSecurityException _) {
                    // The key is malformed or belongs to another algorithm, so try the next algorithm.
                }
            }
        } finally {
            Arrays.fill(encoded, (byte) 0);
            Arrays.fill(pkcs8, (byte) 0);
        }
        throw new PemException("contains no usable private key: " + block
                + " is damaged or has an unsupported key type (expected one of " + ALGORITHMS + ")");
    }

    /** Wraps a key in a PKCS#8 PrivateKeyInfo structure (RFC 5208 §5). */
    private static byte[] wrap(byte[] algorithm, byte[] parameters, byte[] key) {
        return Der.of(
                Der.SEQUENCE,
                Der.of(Der.INTEGER, VERSION_0),
                Der.of(Der.SEQUENCE, Der.of(Der.OBJECT_IDENTIFIER, algorithm), parameters),
                Der.of(Der.OCTET_STRING, key));
    }

    /** Returns the DER-encoded curve of a SEC1 key, which must name it (RFC 5915 §3). */
    private static byte[] curve(byte[] sec1) throws PemException {
        return Der.findElement(sec1, Der.CONTEXT_0)
                .orElseThrow(() -> new PemException("contains an EC private key without its curve"));
    }
}
