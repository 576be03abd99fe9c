package io.rollcall.server.testing;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import org.conscrypt.Conscrypt;

/**
 * Generates RSA keys with Conscrypt's native code where possible, because the JDK's generator takes about a second per
 * key in a test JVM.
 */
public final class RsaKeys {
    private RsaKeys() {}

    /** Returns a new key pair whose modulus has exactly this many bits. */
    public static KeyPair generate(int bits) {
        return generate("RSA", bits);
    }

    /**
     * Returns a new key pair for the algorithm RSA or RSASSA-PSS. The keys are instances of the JDK's key classes, even
     * if Conscrypt generated them.
     */
    public static KeyPair generate(String algorithm, int bits) {
        try {
            // Conscrypt (BoringSSL) rounds the key size down to a multiple of 128 bits, so use the JDK for other sizes.
            KeyPairGenerator generator = Conscrypt.isAvailable() && bits % 128 == 0
                    ? KeyPairGenerator.getInstance("RSA", Conscrypt.newProvider())
                    : KeyPairGenerator.getInstance("RSA");
            generator.initialize(bits);
            RSAPrivateCrtKeySpec key = KeyFactory.getInstance("RSA")
                    .getKeySpec(generator.generateKeyPair().getPrivate(), RSAPrivateCrtKeySpec.class);
            KeyFactory factory = KeyFactory.getInstance(algorithm);
            return new KeyPair(
                    factory.generatePublic(new RSAPublicKeySpec(key.getModulus(), key.getPublicExponent())),
                    factory.generatePrivate(key));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }
}
