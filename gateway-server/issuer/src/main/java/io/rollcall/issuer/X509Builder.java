package io.rollcall.issuer;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Builds and signs X.509 certificates (RFC 5280). By default, the signature algorithm is chosen to match the type of
 * the issuer's key.
 */
record X509Builder(X500Name issuer, PublicKey issuerKey, PrivateKey key) {
    private static final SecureRandom RANDOM = new SecureRandom();

    static X509Builder of(Credential authority) {
        X509Certificate certificate = authority.certificate();
        X500Name name =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        return new X509Builder(name, certificate.getPublicKey(), authority.key());
    }

    static X509Builder selfSigned(CertificateSpec spec, KeyPair keys) {
        return new X509Builder(new X500Name(spec.subject), keys.getPublic(), keys.getPrivate());
    }

    X509Certificate sign(CertificateSpec spec, PublicKey subjectKey, Instant notBefore, Instant notAfter) {
        BigInteger serial =
                spec.serialNumber == null ? new BigInteger(127, RANDOM).max(BigInteger.ONE) : spec.serialNumber;
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer, serial, Date.from(notBefore), Date.from(notAfter), new X500Name(spec.subject), subjectKey);
        try {
            addExtensions(builder, spec, subjectKey);
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer(spec.signature)));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalArgumentException("Cannot create the certificate: " + e.getMessage(), e);
        }
    }

    private void addExtensions(X509v3CertificateBuilder builder, CertificateSpec spec, PublicKey subjectKey)
            throws IOException, GeneralSecurityException {
        JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
        BasicConstraints constraints =
                spec.pathLength == null ? new BasicConstraints(false) : new BasicConstraints(spec.pathLength);
        builder.addExtension(Extension.basicConstraints, true, constraints);
        if (spec.hasKeyIdentifiers) {
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(subjectKey));
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, identifiers.createAuthorityKeyIdentifier(issuerKey));
        }
        for (Extension extension : spec.extensions) {
            builder.addExtension(extension);
        }
        if (spec.keyUses != 0) {
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(spec.keyUses));
        }
        if (!spec.purposes.isEmpty()) {
            KeyPurposeId[] ids = spec.purposes.toArray(KeyPurposeId[]::new);
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(ids));
        }
        if (!spec.names.isEmpty()) {
            builder.addExtension(Extension.subjectAlternativeName, false, spec.alternativeNames());
        }
    }

    private ContentSigner signer(@Nullable String requested) throws OperatorCreationException {
        String algorithm = requested != null
                ? requested
                : switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "RSASSA-PSS" -> "SHA256withRSAandMGF1";
                    case "EdDSA" -> "Ed25519";
                    default -> "SHA256withECDSA";
                };
        // For an ECDSA signature, use the JVM's highest-priority security provider if it supports ECDSA, as Conscrypt
        // does in a gateway. In all other cases, use Bouncy Castle instead of the JDK, because the JDK's ECDSA is slow
        // and the JDK does not recognize the algorithm name "SHA256withRSAandMGF1".
        Provider preferred = Security.getProviders()[0];
        boolean usesPreferred =
                algorithm.equals("SHA256withECDSA") && preferred.getService("Signature", algorithm) != null;
        return new JcaContentSignerBuilder(algorithm)
                .setProvider(usesPreferred ? preferred : Fallback.PROVIDER)
                .build(key);
    }

    /**
     * Holds the Bouncy Castle provider, so that it is created only on first use. Creating it is slow, and a gateway
     * rarely needs it.
     */
    private static final class Fallback {
        static final Provider PROVIDER = new BouncyCastleProvider();
    }
}
