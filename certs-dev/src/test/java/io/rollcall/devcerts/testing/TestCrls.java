package io.rollcall.devcerts.testing;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.pem.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Date;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** Creates revocation lists in PEM format. They are valid from the time of the CA's clock until the CA expires. */
public final class TestCrls {
    private TestCrls() {}

    /** Returns a list without a CRL number. */
    public static String of(CertificateAuthority ca, X509Certificate... revoked) {
        return sign(ca, null, revoked);
    }

    /** Returns a list with a CRL number (RFC 5280 §5.2.3). */
    public static String numbered(CertificateAuthority ca, long number, X509Certificate... revoked) {
        return sign(ca, number, revoked);
    }

    private static String sign(CertificateAuthority ca, @Nullable Long number, X509Certificate... revoked) {
        Date now = Date.from(ca.clock().instant());
        X509v2CRLBuilder builder = new JcaX509v2CRLBuilder(ca.authority(), now)
                .setNextUpdate(ca.authority().getNotAfter());
        for (X509Certificate certificate : revoked) {
            builder.addCRLEntry(certificate.getSerialNumber(), now, CRLReason.unspecified);
        }
        try {
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils()
                            .createAuthorityKeyIdentifier(ca.authority().getPublicKey()));
            if (number != null) {
                builder.addExtension(Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(number)));
            }
            PrivateKey key = ca.credential().key();
            String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
            return Pem.format(
                    "X509 CRL",
                    builder.build(new JcaContentSignerBuilder(algorithm).build(key))
                            .getEncoded());
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalArgumentException("Cannot create the CRL: " + e.getMessage(), e);
        }
    }
}
