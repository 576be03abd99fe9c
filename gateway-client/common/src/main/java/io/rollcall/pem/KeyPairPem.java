package io.rollcall.pem;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes a P-256 key pair as one PKCS#8 block that includes the public key (RFC 5915 §3), as OpenSSL does.
 * The JDK's own encoding of a private key is not sufficient: it omits the public key, and the JDK cannot derive the
 * public key afterward.
 */
public final class KeyPairPem {
    private static final int SCALAR_BYTES = 32;
    private static final byte[] P256 = {0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 3, 1, 7}; // RFC 5480 §2.1.1.1
    private static final byte[] ALGORITHM = Der.of(
            Der.SEQUENCE,
            Der.of(Der.OBJECT_IDENTIFIER, PrivateKeyBlock.EC_PUBLIC_KEY),
            Der.of(Der.OBJECT_IDENTIFIER, P256));

    private KeyPairPem() {}

    /** Returns the PEM text of a P-256 key pair. */
    public static String format(KeyPair pair) {
        // The private key must be encoded in exactly 32 bytes. BigInteger.toByteArray() may return more or fewer,
        // because it can add a sign byte and drops leading zeros.
        byte[] number = ((ECPrivateKey) pair.getPrivate()).getS().toByteArray();
        byte[] scalar = new byte[SCALAR_BYTES];
        int length = Math.min(number.length, SCALAR_BYTES);
        System.arraycopy(number, number.length - length, scalar, SCALAR_BYTES - length, length);
        byte[] point =
                Der.findElement(pair.getPublic().getEncoded(), Der.BIT_STRING).orElseThrow();
        byte[] sec1 = Der.of(
                Der.SEQUENCE,
                Der.of(Der.INTEGER, new byte[] {1}),
                Der.of(Der.OCTET_STRING, scalar),
                Der.of(Der.CONTEXT_1, Der.of(Der.BIT_STRING, point)));
        byte[] pkcs8 =
                Der.of(Der.SEQUENCE, Der.of(Der.INTEGER, new byte[] {0}), ALGORITHM, Der.of(Der.OCTET_STRING, sec1));
        return Pem.format("PRIVATE KEY", pkcs8);
    }

    /** @throws PemException if the content is not a P-256 key in PKCS#8 format with its public key */
    public static KeyPair parse(byte[] content) throws PemException {
        List<PemBlock> blocks = PemBlock.all(content);
        PrivateKey key = PrivateKeyBlock.read(blocks);
        byte[] pkcs8 = blocks.getFirst().der();
        boolean isP256 = Der.findElement(pkcs8, Der.SEQUENCE)
                .filter(algorithm -> Arrays.equals(Der.of(Der.SEQUENCE, algorithm), ALGORITHM))
                .isPresent();
        Optional<byte[]> point =
                Der.findElement(pkcs8, Der.OCTET_STRING).flatMap(sec1 -> Der.findElement(sec1, Der.CONTEXT_1));
        if (!isP256 || point.isEmpty()) {
            throw new PemException(
                    "contains another kind of key (expected: a P-256 key in PKCS#8 format with its public key)");
        }
        try {
            X509EncodedKeySpec publicKey = new X509EncodedKeySpec(Der.of(Der.SEQUENCE, ALGORITHM, point.get()));
            return new KeyPair(KeyFactory.getInstance("EC").generatePublic(publicKey), key);
        } catch (GeneralSecurityException e) {
            throw new PemException("is damaged: cannot parse the public key", e);
        }
    }
}
