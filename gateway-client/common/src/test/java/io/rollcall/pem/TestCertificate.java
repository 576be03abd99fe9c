package io.rollcall.pem;

import java.io.StringWriter;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.Date;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** A certificate and its key pair, generated for a test. */
record TestCertificate(X509Certificate certificate, KeyPair keys) {
    private static final Date NOT_BEFORE = new Date(0);
    private static final Date NOT_AFTER = new Date(4_000_000_000_000L);

    /**
     * Generates a key pair. RSA keys have only 1024 bits, because key size does not matter in these tests and longer
     * keys take seconds to generate.
     */
    private static KeyPair newKeys(String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        // The JDK's default EC curve is P-384.
        generator.initialize(algorithm.equals("RSA") ? 1024 : 256);
        return generator.generateKeyPair();
    }

    static TestCertificate selfSigned(String name, String algorithm) throws Exception {
        KeyPair keys = newKeys(algorithm);
        return new TestCertificate(sign(name, name, keys, keys), keys);
    }

    TestCertificate issue(String name, String algorithm) throws Exception {
        KeyPair keys = newKeys(algorithm);
        String issuer = certificate.getSubjectX500Principal().getName();
        return new TestCertificate(sign(issuer, name, keys, this.keys), keys);
    }

    /** Cross-signs {@code other}: returns a certificate with the same subject and keys, issued by this CA. */
    TestCertificate crossSigned(TestCertificate other) throws Exception {
        String issuer = certificate.getSubjectX500Principal().getName();
        String name = other.certificate.getSubjectX500Principal().getName();
        return new TestCertificate(sign(issuer, name, other.keys, keys), other.keys);
    }

    private static X509Certificate sign(String issuer, String name, KeyPair subject, KeyPair signer) throws Exception {
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                new X500Name(issuer),
                new BigInteger(64, new java.security.SecureRandom()),
                NOT_BEFORE,
                NOT_AFTER,
                new X500Name(name),
                subject.getPublic());
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer(signer)));
    }

    private static ContentSigner signer(KeyPair keys) throws Exception {
        String algorithm = keys.getPrivate().getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        return new JcaContentSignerBuilder(algorithm).build(keys.getPrivate());
    }

    X509CRL revocationList() throws Exception {
        X500Name issuer = new X500Name(certificate.getSubjectX500Principal().getName());
        return new JcaX509CRLConverter().getCRL(new X509v2CRLBuilder(issuer, NOT_BEFORE).build(signer(keys)));
    }

    /** Encodes the private key in its legacy format, SEC1 or PKCS#1, as Go and OpenSSL do. */
    static String legacyPem(KeyPair keys) throws Exception {
        if (!(keys.getPrivate() instanceof ECPrivateKey ec)) {
            return pem(keys);
        }
        // Go and OpenSSL include the curve in a SEC1 key, but the JDK's encoding omits the curve. Build the SEC1
        // structure by
        // hand to include the curve.
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(ec.getEncoded());
        return pem(new PemObject(
                "EC PRIVATE KEY",
                new org.bouncycastle.asn1.sec.ECPrivateKey(
                                ec.getParams().getOrder().bitLength(),
                                ec.getS(),
                                info.getPrivateKeyAlgorithm().getParameters())
                        .getEncoded()));
    }

    /** Encodes an object as PEM, as OpenSSL does. */
    static String pem(Object object) throws Exception {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(object);
        }
        return text.toString();
    }

    String pem() throws Exception {
        return pem(certificate);
    }
}
