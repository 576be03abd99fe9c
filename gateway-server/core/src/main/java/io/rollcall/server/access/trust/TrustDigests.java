package io.rollcall.server.access.trust;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.rollcall.server.access.cert.RevocationList;
import io.rollcall.server.access.cert.TrustBundle;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.math.BigInteger;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Computes digests of everything that decides which callers a gateway admits, so that gateways can be compared. A
 * digest covers the content that is in effect. It does not depend on paths, order, duplicates or formatting, and two
 * CRLs are equal if they revoke the same certificates. Thread-safe.
 *
 * <p>Gateways of different versions compare these digests, so a change to what a digest covers needs a new
 * {@link Kind}.
 */
public final class TrustDigests {
    /** A digest has 64 bits, because it only needs to detect mistakes. */
    private static final int HEX_DIGITS = 16;

    /** The names of these constants are stored in etcd. */
    public enum Kind {
        BUNDLE("trust bundles"),
        CRL("CRLs"),
        KEYS("signing keys"),
        RULES("authentication settings (trust-domain, audience, max-token-lifetime, issuer, require-token-binding or"
                + " discovery-credentials)"),
        PEER_CA("CAs in peer-ca"),
        PEER_CRL("CRLs in peer-crl"),
        OIDC("OIDC settings (oidc-issuer, oidc-groups-claim or oidc-roles)");

        private final String description;

        Kind(String description) {
            this.description = description;
        }

        /** Returns a plural noun phrase for messages. */
        public String description() {
            return description;
        }
    }

    /** The keys are immutable objects, which are compared by identity. A CRL can have 100,000 entries. */
    private final Cache<Object, String> cache =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    /** Returns a namespace's digests. Signing keys that are unavailable have no digest, because they admit nobody. */
    public Map<Kind, String> of(TrustPolicy policy) {
        Map<Kind, String> digests = new EnumMap<>(Kind.class);
        digests.put(Kind.BUNDLE, of(policy.material().bundle()));
        digests.put(Kind.CRL, of(policy.material().revocations()));
        digests.put(
                Kind.RULES,
                cached(
                        policy,
                        () -> Stream.of(
                                "trust-domain=" + policy.trustDomain(),
                                "discovery-without-token=" + policy.allowsDiscoveryWithoutToken(),
                                policy.tokens().describeRules())));
        TokenKeys keys = policy.tokens().keys().keysOrNull();
        if (keys != null) {
            digests.put(Kind.KEYS, cached(keys, () -> keys.byKid().values().stream()
                    .flatMap(List::stream)
                    .map(key -> key.thumbprint() + " " + key.algorithm() + " " + key.kid())));
        }
        return digests;
    }

    /** Returns the digests of the CAs and CRLs that are used to verify other gateways. */
    public Map<Kind, String> ofPeers(TrustMaterial material) {
        return Map.of(Kind.PEER_CA, of(material.bundle()), Kind.PEER_CRL, of(material.revocations()));
    }

    /** Returns the digest of the settings that decide who may sign in to the console, and with which role. */
    public Map<Kind, String> ofConsole(GatewayConfig config) {
        return Map.of(
                Kind.OIDC,
                cached(
                        config,
                        () -> Stream.concat(
                                config.get(Setting.OIDC_ISSUER).stream()
                                        .map(issuer -> issuer + " " + config.get(Setting.OIDC_GROUPS_CLAIM)),
                                config.get(Setting.OIDC_ROLES).stream()
                                        .map(rule -> rule.role() + ":"
                                                + rule.namespace()
                                                        .map(Object::toString)
                                                        .orElse("") + " " + rule.group()))));
    }

    private String of(TrustBundle bundle) {
        return cached(bundle, () -> bundle.authorities().stream().map(TrustDigests::encoded));
    }

    private String of(RevocationList list) {
        return cached(
                list,
                () -> Stream.concat(entries("revoked", list.serials()), entries("namesake", list.namesakeSerials())));
    }

    private static Stream<String> entries(String label, Map<X500Principal, Set<BigInteger>> serialsByIssuer) {
        return serialsByIssuer.entrySet().stream()
                .filter(issuer -> !issuer.getValue().isEmpty())
                .map(issuer -> label + " " + digest(issuer.getValue().stream().map(serial -> serial.toString(16))) + " "
                        + issuer.getKey().getName(X500Principal.CANONICAL));
    }

    private static String encoded(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("internal error: a certificate that was parsed cannot be encoded", e);
        }
    }

    private String cached(Object source, Supplier<Stream<String>> items) {
        return cache.get(source, same -> digest(items.get()));
    }

    private static String digest(Stream<String> items) {
        Hasher hasher = Hashing.sha256().newHasher();
        items.sorted().distinct().forEachOrdered(item -> hasher.putInt(item.length())
                .putString(item, UTF_8));
        return hasher.hash().toString().substring(0, HEX_DIGITS);
    }
}
