package io.rollcall.server.access.cert;

import io.rollcall.text.Printable;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.DSAKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PSSParameterSpec;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Rejects weak keys and signatures (RFC 9325 §4.5; NIST SP 800-131A). The JDK's defaults are not strict enough: they
 * accept 1024-bit RSA keys, and SHA-1 signatures from private CAs.
 */
public final class CertificateStrength {
    private static final int MIN_KEY_BITS = 2048;
    // The accepted hash algorithms are listed explicitly, so that an algorithm added by a later JDK is refused until
    // someone has reviewed it and added it here.
    private static final Pattern STRONG =
            Pattern.compile("SHA(224|256|384|512|512/224|512/256|3-(224|256|384|512))WITH.*|ED25519|ED448|EDDSA");
    private static final Pattern STRONG_HASH = Pattern.compile("SHA-?(224|256|384|512|512/224|512/256|3-\\d{3})");

    private CertificateStrength() {}

    /** Returns a phrase such as "has an RSA key of 1024 bits" if the key is weak, and empty otherwise. */
    public static Optional<String> weakness(PublicKey key) {
        int bits = MIN_KEY_BITS;
        if (key instanceof RSAKey rsa) {
            bits = rsa.getModulus().bitLength();
        } else if (key instanceof DSAKey dsa && dsa.getParams() != null) {
            bits = dsa.getParams().getP().bitLength();
        }
        return bits >= MIN_KEY_BITS
                ? Optional.empty()
                : Optional.of("has an " + key.getAlgorithm() + " key of " + bits + " bits (expected: at least "
                        + MIN_KEY_BITS + ")");
    }

    /** Returns a phrase such as "is signed with SHA1withRSA" if the signature is weak, and empty otherwise. */
    public static Optional<String> weakSignature(X509Certificate certificate) {
        String algorithm = certificate.getSigAlgName();
        String name = algorithm.toUpperCase(Locale.ROOT);
        boolean isStrong = name.equals("RSASSA-PSS")
                ? STRONG_HASH.matcher(hashOfPss(certificate)).matches()
                : STRONG.matcher(name).matches();
        return isStrong
                ? Optional.empty()
                : Optional.of("is signed with " + Printable.line(algorithm, 40) + " (expected: SHA-256 or better)");
    }

    /** Returns the hash algorithm from the RSASSA-PSS parameters. The default is SHA-1 (RFC 8017 §A.2.3). */
    private static String hashOfPss(X509Certificate certificate) {
        byte[] encoded = certificate.getSigAlgParams();
        if (encoded == null) {
            return "SHA-1";
        }
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
            parameters.init(encoded);
            return parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
        } catch (GeneralSecurityException | IOException _) {
            return ""; // The parameters cannot be parsed. An empty hash name makes the signature count as weak.
        }
    }
}
