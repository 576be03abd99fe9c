package io.rollcall.devcerts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.PemText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Date;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Writes a namespace's revocation list, which is valid for as long as its CA. */
record CrlFile(OutputDirectory output, String file, CertificateAuthority issuer) {
    /**
     * The serial number of the revoked certificate. Every renewal of that certificate reuses it, because a gateway
     * refuses a list that drops an entry.
     */
    static final BigInteger REVOKED_SERIAL = BigInteger.ONE;

    /** Writes the list, unless this CA has signed the existing one, and it is valid for more than a day. */
    void renew() {
        try {
            String existing = output.read(file);
            if (existing == null || !isReusable(existing)) {
                output.writePublic(file, PemText.ofCrl(sign()));
            }
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("Cannot create " + file, e);
        }
    }

    private boolean isReusable(String pem) throws GeneralSecurityException {
        try {
            var crl = (X509CRL)
                    CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(pem.getBytes(UTF_8)));
            crl.verify(issuer.authority().getPublicKey());
            return CredentialFiles.isValidBeyondRenewalMargin(
                    crl.getNextUpdate().toInstant(), issuer.clock());
        } catch (CRLException | SignatureException _) {
            return false; // The file is damaged, or another CA has signed it.
        }
    }

    private byte[] sign() throws IOException, GeneralSecurityException, OperatorCreationException {
        X509Certificate ca = issuer.authority();
        // The CA's start is a little in the past, and advances with each of its renewals.
        Date start = ca.getNotBefore();
        return new JcaX509v2CRLBuilder(ca, start)
                .setNextUpdate(ca.getNotAfter())
                .addCRLEntry(REVOKED_SERIAL, start, CRLReason.unspecified)
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(ca.getPublicKey()))
                .build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(issuer.credential().key()))
                .getEncoded();
    }
}
