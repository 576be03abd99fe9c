package io.rollcall.devcerts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rollcall.issuer.Credential;
import java.io.IOException;
import java.security.GeneralSecurityException;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.crypto.engines.DESedeEngine;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.pkcs.PKCS12PfxPduBuilder;
import org.bouncycastle.pkcs.PKCS12SafeBag;
import org.bouncycastle.pkcs.PKCS12SafeBagBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.bc.BcPKCS12MacCalculatorBuilder;
import org.bouncycastle.pkcs.bc.BcPKCS12PBEOutputEncryptorBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS12SafeBagBuilder;

/**
 * Writes a credential as a PKCS#12 key store. Its password is public, so the encryption protects nothing. The JDK's
 * own writer would spend 30,000 rounds of key derivation on each node, which only system properties can change.
 */
final class KeyStoreFile {
    private static final String PASSWORD = "changeit";
    private static final String ALIAS = "rollcall";

    private KeyStoreFile() {}

    /** Writes the file, unless it already holds this certificate. */
    static void renew(OutputDirectory output, String file, Credential credential) {
        try {
            byte[] existing = output.readBytes(file);
            String certificate = new String(credential.certificate().getEncoded(), ISO_8859_1); // It is not encrypted.
            if (existing == null || !new String(existing, ISO_8859_1).contains(certificate)) {
                output.writePrivate(file, encode(credential));
            }
        } catch (IOException | GeneralSecurityException | PKCSException e) {
            throw new IllegalStateException("Cannot create " + file, e);
        }
    }

    private static byte[] encode(Credential credential) throws IOException, PKCSException {
        var encryptor = new BcPKCS12PBEOutputEncryptorBuilder(
                        PKCSObjectIdentifiers.pbeWithSHAAnd3_KeyTripleDES_CBC,
                        CBCBlockCipher.newInstance(new DESedeEngine()))
                .setIterationCount(1)
                .build(PASSWORD.toCharArray());
        return new PKCS12PfxPduBuilder()
                .addData(named(new JcaPKCS12SafeBagBuilder(credential.key(), encryptor)))
                .addData(named(new JcaPKCS12SafeBagBuilder(credential.certificate())))
                .build(new BcPKCS12MacCalculatorBuilder().setIterationCount(1), PASSWORD.toCharArray())
                .getEncoded();
    }

    private static PKCS12SafeBag named(PKCS12SafeBagBuilder bag) {
        return bag.addBagAttribute(PKCS12SafeBag.friendlyNameAttribute, new DERBMPString(ALIAS))
                .addBagAttribute(PKCS12SafeBag.localKeyIdAttribute, new DEROctetString(new byte[] {1}))
                .build();
    }
}
