package io.rollcall.server.tenant.authority;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import io.rollcall.issuer.TokenSigner;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.security.GeneralSecurityException;
import java.security.interfaces.ECPrivateKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Creates the CAs of managed namespaces, and decrypts them for signing. Thread-safe. */
public final class Authorities {
    private static final Duration CA_LIFETIME = Duration.ofDays(3_653);
    private static final int MAX_CACHED_SIGNERS = 10_000;

    /** Separates the CA's key from the token key in the encrypted text. */
    private static final String SEPARATOR = "\n\n";

    private final MasterKey masterKey;
    private final Clock clock;
    private final Cache<Authority, SigningKeys> signers = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED_SIGNERS)
            .executor(Runnable::run)
            .build();

    public Authorities(MasterKey masterKey, Clock clock) {
        this.masterKey = masterKey;
        this.clock = clock;
    }

    /** Generates a CA and a token key. */
    public Authority create(Ref namespace, int generation, String trustDomain, Instant signsFrom) {
        Instant now = clock.instant();
        // Include the namespace's ID in the CA's subject. If a namespace is deleted and then created again with the
        // same name, its old and new CAs would otherwise have the same subject, and certificate validation could
        // confuse the two.
        CertificateSpec spec = CertificateSpec.authority(
                        "O=" + namespace.name() + ",OU=" + namespace.id() + ",CN=Rollcall namespace CA " + generation)
                .uri("spiffe://" + trustDomain)
                .validity(now.minus(CertificateAuthority.CA_BACKDATE), now.plus(CA_LIFETIME));
        Credential ca = CertificateAuthority.selfSigned(spec, clock).credential();
        ECPrivateKey tokenKey = (ECPrivateKey) Keys.generate().getPrivate();
        return Authority.of(
                generation,
                ca.certificatePem(),
                new TokenSigner(tokenKey).publicKey().toJSONString(),
                masterKey.encrypt(ca.keyPem().strip() + SEPARATOR + PemText.of(tokenKey), namespace.key(generation)),
                signsFrom);
    }

    /** Returns whether the CA was encrypted with this gateway's master key. */
    public boolean canDecrypt(Authority authority) {
        return masterKey.isNamedIn(authority.encryptedKeys());
    }

    /** Returns the CA's signer, or empty if this gateway's master key does not decrypt the CA. */
    public Optional<SigningKeys> signer(Ref namespace, Authority authority) {
        return Optional.ofNullable(signers.getIfPresent(authority))
                .or(() -> decrypt(namespace, authority).map(keys -> signers.get(authority, same -> parse(same, keys))));
    }

    /**
     * Removes all decrypted CA keys from the cache. Call this method after a CA has been deleted, so that its private
     * keys do not stay in memory.
     */
    public void clearCache() {
        signers.invalidateAll();
    }

    private Optional<String> decrypt(Ref namespace, Authority authority) {
        return masterKey.decrypt(authority.encryptedKeys(), namespace.key(authority.generation()));
    }

    private SigningKeys parse(Authority authority, String decrypted) {
        String[] keys = decrypted.split(SEPARATOR, 2);
        try {
            Credential ca = new Credential(PemText.key(keys[0]), PemText.certificate(authority.certificate()));
            return new SigningKeys(new CertificateAuthority(ca, clock), new TokenSigner(PemText.key(keys[1])));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a stored CA cannot be parsed", e);
        }
    }
}
