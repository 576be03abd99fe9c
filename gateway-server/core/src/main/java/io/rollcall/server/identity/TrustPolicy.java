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
 * The rules for authenticating the callers of one namespace: its trust anchors, CRLs and token verifier. The policy is
 * immutable, so readers never see a partial update.
 *
 * @param allowsDiscoveryWithoutToken whether xDS and http_sd accept a client certificate without a token
 * @param generation a version number that changes whenever any part of the policy changes, including signing keys
 *     fetched over HTTPS
 */
record TrustPolicy(
        NamespaceName namespace,
        String trustDomain,
        TrustBundle bundle,
        RevocationList revocations,
        TokenVerifier tokens,
        boolean allowsDiscoveryWithoutToken,
        long generation) {

    /**
     * Loads the trust bundle without activating it. CAs that are already active are accepted even if they have expired.
     * Rejecting them would also block the other changes in the same reload, such as the revocation of a credential.
     *
     * @param previous the active policy, or null if there is none
     * @throws IllegalArgumentException if the bundle is invalid; see {@link TrustBundle#load}
     * @throws StartRefusedException if the bundle contains a development CA outside development mode
     */
    static TrustBundle bundle(
            IdentityConfig config, NamespaceConfig namespace, @Nullable TrustPolicy previous, Instant now) {
        Set<X509Certificate> authorities = previous == null ? Set.of() : previous.bundle.authorities();
        return TrustBundle.load(
                "trust bundle of " + namespace.name(),
                namespace.trustBundle(),
                config.get(Setting.DEV),
                authorities,
                now);
    }

    /**
     * Loads the CRLs and builds a policy without activating it. CRLs that are already active are tolerated even if they
     * are outdated or their CA was just removed. Rejecting them would also block the other changes in the same reload,
     * such as the revocation of a credential.
     *
     * @param previous the active policy, or null if there is none
     * @throws IllegalArgumentException if a file is invalid. The message names the file and suggests a fix.
     */
    static TrustPolicy load(
            IdentityConfig config,
            NamespaceConfig namespace,
            TrustBundle bundle,
            KeySource keys,
            @Nullable TrustPolicy previous,
            Instant now) {
        Set<X509CRL> activeCrls = previous == null ? Set.of() : previous.revocations.crls();
        RevocationList revocations = namespace
                .crl()
                .map(file ->
                        RevocationList.load("revocation list of " + namespace.name(), file, bundle, activeCrls, now))
                .orElse(RevocationList.NONE);
        TokenVerifier tokens = new TokenVerifier(
                namespace, config.get(Setting.AUDIENCE), config.get(Setting.MAX_TOKEN_LIFETIME), keys);
        return new TrustPolicy(
                namespace.name(),
                config.get(Setting.TRUST_DOMAIN),
                bundle,
                revocations,
                tokens,
                namespace.allowsCertificateOnlyDiscovery(),
                0);
    }

    TrustPolicy withGeneration(long generation) {
        return new TrustPolicy(
                namespace, trustDomain, bundle, revocations, tokens, allowsDiscoveryWithoutToken, generation);
    }

    /**
     * Returns whether a call in this namespace must present a token.
     *
     * @param required the credentials that the called method requires
     */
    boolean needsToken(RequiredCredentials required) {
        return required == RequiredCredentials.CERTIFICATE_AND_TOKEN
                || (required == RequiredCredentials.DISCOVERY && !allowsDiscoveryWithoutToken);
    }

    /**
     * Validates a client's certificate chain and returns its expiry time; see {@link ChainValidator#validate}.
     *
     * @throws CertificateRefusedException if the chain is invalid or revoked
     */
    long validateChain(X509Certificate[] sent, Instant now) throws CertificateRefusedException {
        return ChainValidator.validate(bundle, revocations, sent, now);
    }
}
