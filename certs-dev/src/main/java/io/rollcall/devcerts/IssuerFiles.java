package io.rollcall.devcerts;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import io.rollcall.issuer.TokenSigner;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.time.Clock;
import java.util.List;

/**
 * Manages the private files of the CAs and token issuers.
 *
 * <pre>
 * .issuer/lock
 * .issuer/gateway/cert.pem key.pem                   the CA that issues the gateway's server certificate
 * .issuer/alpha/cert.pem key.pem token-key.pem       the CA and the token signing key of a namespace
 * </pre>
 */
record IssuerFiles(OutputDirectory output, Clock clock) {
    static final String DIRECTORY = ".issuer";

    /** Returns the namespaces that have issuer files in the output directory, sorted by name. */
    List<NamespaceName> namespaces() {
        return output.directories(DIRECTORY).stream()
                .filter(name -> !name.equals(NamespaceName.RESERVED))
                .map(NamespaceName::new)
                .toList();
    }

    /**
     * Returns the CA with the given name. Creates the CA if it is missing, and renews its certificate if that expires
     * soon. Renewal reuses the CA's key, so the certificates that the CA issues verify against both the old and the new
     * CA certificate. They therefore keep working while the new CA certificate is being distributed.
     */
    CertificateAuthority renewCa(String name) {
        CredentialFiles files = new CredentialFiles(output, DIRECTORY + "/" + name + "/");
        Credential existing = files.loadIfPresent();
        CertificateSpec spec = DevDirectory.authoritySpec(name);
        if (existing != null && CredentialFiles.matches(existing)) {
            if (CredentialFiles.isValidBeyondRenewalMargin(
                    existing.certificate().getNotAfter().toInstant(), clock)) {
                return new CertificateAuthority(existing, clock);
            }
            spec = spec.keys(new KeyPair(existing.certificate().getPublicKey(), existing.key()));
        }
        CertificateAuthority issuer = CertificateAuthority.selfSigned(spec, clock);
        files.write(issuer.credential());
        return issuer;
    }

    TokenSigner loadOrCreateTokenSigner(NamespaceName namespace) {
        String file = tokenFile(namespace);
        String pem = output.read(file);
        if (pem == null) {
            pem = PemText.of(Keys.generate().getPrivate());
            output.writePrivate(file, pem);
        }
        return new TokenSigner(parseKey(file, pem));
    }

    ECPrivateKey parseKey(String file, String pem) {
        try {
            return PemText.key(pem);
        } catch (GeneralSecurityException e) {
            throw DevCertsException.damaged(output.path(file), e);
        }
    }

    static String tokenFile(NamespaceName namespace) {
        return DIRECTORY + "/" + namespace + "/token-key.pem";
    }
}
