package io.rollcall.server.identity;

import io.rollcall.server.config.IdentityConfig;
import io.rollcall.server.config.NamespaceConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.namespace.NamespaceName;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides who is a member of one namespace: its CAs, their revocation lists, and the rules and keys of tokens.
 * Immutable, so that no reader sees half of a change; any thread.
 *
 * @param isMeshByCertificate whether the mesh needs no tokens
 * @param generation changes whenever any part changes, including token keys behind an https address
 */
record TrustPolicy(
        NamespaceName namespace,
        String trustDomain,
        TrustBundle bundle,
        RevocationList withdrawn,
        TokenVerifier tokens,
        boolean isMeshByCertificate,
        long generation) {

    /**
     * Reads the bundle, without bringing it into force. CAs that are already in force are not rejected again: an expired
     * CA must not prevent a withdrawal.
     *
     * @param before the policy in force; null: none
     * @throws IllegalArgumentException as {@link TrustBundle#load}
     * @throws StartRefusedException as {@link TrustBundle#load}
     */
    static TrustBundle bundle(
            IdentityConfig config, NamespaceConfig namespace, @Nullable TrustPolicy before, Instant now) {
        Set<X509Certificate> authorities = before == null ? Set.of() : before.bundle.authorities();
        return TrustBundle.load(
                "trust bundle of " + namespace.name(),
                namespace.trustBundle(),
                config.get(Setting.DEV),
                authorities,
                now);
    }

    /**
     * Reads the other files, without bringing them into force. Lists that are already in force are not rejected again:
     * an expired one, or one of a CA that was just removed, must not prevent a withdrawal.
     *
     * @param before the policy in force; null: none
     * @throws IllegalArgumentException if any of them cannot be used; the message names it and what to do
     */
    static TrustPolicy load(
            IdentityConfig config,
            NamespaceConfig namespace,
            TrustBundle bundle,
            KeySource keys,
            @Nullable TrustPolicy before,
            Instant now) {
        Set<X509CRL> lists = before == null ? Set.of() : before.withdrawn.lists();
        RevocationList withdrawn = namespace
                .crl()
                .map(file -> RevocationList.load("revocation list of " + namespace.name(), file, bundle, lists, now))
                .orElse(RevocationList.NONE);
        TokenVerifier tokens = new TokenVerifier(
                namespace, config.get(Setting.AUDIENCE), config.get(Setting.MAX_TOKEN_LIFETIME), keys);
        return new TrustPolicy(
                namespace.name(),
                config.get(Setting.TRUST_DOMAIN),
                bundle,
                withdrawn,
                tokens,
                namespace.isMeshByCertificate(),
                0);
    }

    TrustPolicy at(long generation) {
        return new TrustPolicy(namespace, trustDomain, bundle, withdrawn, tokens, isMeshByCertificate, generation);
    }

    /** Returns whether calls that require this must bring a token. */
    boolean needsToken(RequiredCredentials required) {
        return required == RequiredCredentials.CERTIFICATE_AND_TOKEN
                || (required == RequiredCredentials.OF_MESH && !isMeshByCertificate);
    }

    /**
     * Returns if a client's certificate is a member's, and until when; see {@link Vouching#until}.
     *
     * @throws CertificateRefusedException otherwise
     */
    long vouch(X509Certificate[] sent, Instant now) throws CertificateRefusedException {
        return Vouching.until(bundle, withdrawn, sent, now);
    }
}
