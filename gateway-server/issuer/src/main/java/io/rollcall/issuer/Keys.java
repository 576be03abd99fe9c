package io.rollcall.issuer;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPublicKeySpec;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/** Creates EC keys on the P-256 curve, the only key type that Rollcall generates. */
public final class Keys {
    private static final X9ECParameters P256 = CustomNamedCurves.getByName("P-256");

    private Keys() {}

    public static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JDK cannot generate P-256 keys", e);
        }
    }

    /**
     * Derives the public key from a private key. This is necessary because the PKCS#8 files that the JDK writes do not
     * include the public key. Storing the public key in a separate file would risk the two files getting out of sync.
     */
    public static ECPublicKey publicOf(ECPrivateKey key) {
        ECPoint point =
                new FixedPointCombMultiplier().multiply(P256.getG(), key.getS()).normalize();
        java.security.spec.ECPoint w = new java.security.spec.ECPoint(
                point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
        try {
            return (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(w, key.getParams()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JDK does not support P-256 keys", e);
        }
    }
}
