package io.rollcall.server.access.trust;

import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.token.KeySource;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.token.TokenRules;
import io.rollcall.server.access.token.TokenVerifier;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.RequiredCredentials;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The rules for authenticating the callers of one namespace: its trust anchors, CRLs and token verifier. The policy is
 * immutable, so readers never see a partial update.
 *
 * @param allowsDiscoveryWithoutToken whether xDS accepts a client certificate without a token
 * @param enrolledKeys present if and only if the namespace is managed
 * @param generation a version number that changes whenever any part of the policy changes, including signing keys
 *     fetched over HTTPS
 */
public record TrustPolicy(
        NamespaceName namespace,
        String trustDomain,
        Supplier<TrustMaterial> materialSource,
        TokenVerifier tokens,
        boolean allowsDiscoveryWithoutToken,
        Optional<EnrolledKeys> enrolledKeys,
        long generation)
        implements TokenCache.Policy {

    /** Builds a policy without activating it. */
    static TrustPolicy of(
            IdentityConfig config,
            ExternalTrust namespace,
            boolean allowsDiscoveryWithoutToken,
            TrustMaterial material,
            KeySource keys) {
        TokenRules rules = new TokenRules(
                namespace.issuer(),
                namespace.requireTokenBinding(),
                namespace.audience().orElse(config.audience()),
                namespace.maxTokenLifetime().orElse(config.maxTokenLifetime()),
                namespace.tokenClaims());
        TokenVerifier tokens = new TokenVerifier(rules, keys);
        return new TrustPolicy(
                namespace.name(),
                config.trustDomain(),
                () -> material,
                tokens,
                allowsDiscoveryWithoutToken,
                Optional.empty(),
                0);
    }

    /** Returns the namespace's CAs and CRLs. Every call returns the same instance. */
    public TrustMaterial material() {
        return materialSource.get();
    }

    TrustPolicy withGeneration(long generation) {
        return new TrustPolicy(
                namespace, trustDomain, materialSource, tokens, allowsDiscoveryWithoutToken, enrolledKeys, generation);
    }

    /** Returns whether the gateway issues the namespace's credentials. */
    public boolean isManaged() {
        return enrolledKeys.isPresent();
    }

    /**
     * Returns whether a call in this namespace must present a token.
     *
     * @param required the credentials that the called method requires
     */
    public boolean needsToken(RequiredCredentials required) {
        return required == RequiredCredentials.CERTIFICATE_AND_TOKEN
                || (required == RequiredCredentials.DISCOVERY && !allowsDiscoveryWithoutToken);
    }
}
