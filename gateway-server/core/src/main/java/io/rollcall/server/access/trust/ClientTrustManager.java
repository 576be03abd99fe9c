package io.rollcall.server.access.trust;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.access.cert.ChainTrustManager;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.access.cert.LeafValidator;
import io.rollcall.server.access.cert.PresentedCertificate;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.cert.ValidPath;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.SpiffeId;
import io.rollcall.server.base.threads.OutOfMemory;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates the client certificates of nodes, operators and readers during the TLS handshake.
 *
 * <ol>
 *   <li>Read the SPIFFE ID from the leaf certificate, such as {@code spiffe://example.org/ns/alpha/node/3}.
 *   <li>Look up the trust bundle (the CAs) of the namespace in that ID, here {@code alpha}.
 *   <li>Validate the certification path from the leaf to a CA in that bundle.
 *   <li>Check for revocation, using the namespace's CRLs or enrolled keys, and the certificate blocklist.
 * </ol>
 *
 * The certification path is validated against that one bundle only. One tenant's CA can therefore never issue a valid
 * certificate for another tenant. This class is thread-safe. It runs on the event loop, and performs no I/O.
 */
public final class ClientTrustManager extends ChainTrustManager {
    private static final Logger log = LoggerFactory.getLogger(ClientTrustManager.class);
    private static final int CACHE_SIZE = 10_000;
    private final TrustPolicies policies;
    private final Clock clock;
    /**
     * Successful validation results, keyed by the hash of the chain. The same chain is validated during the handshake,
     * again when its connection is registered, and at every reconnect. On a cache hit, the certificates are not even
     * parsed.
     */
    private final Cache<HashCode, Validation> cache = Caffeine.newBuilder()
            .maximumSize(CACHE_SIZE)
            .executor(Runnable::run)
            .build();

    /** @param clock the clock against which validity periods are checked */
    public ClientTrustManager(TrustPolicies policies, Clock clock) {
        this.policies = policies;
        this.clock = clock;
    }

    /**
     * The result of validating a certificate.
     *
     * @param serial the leaf's serial number, in the format of {@link CallIdentity#serial(X509Certificate)}
     * @param generation the generation (version number) of the trust policy that the certificate was validated against
     */
    public record Validation(SpiffeId id, String serial, long generation, ValidPath path) {}

    /**
     * Validates a client's certificate chain against the active trust policy. Results are cached.
     *
     * @param chain the leaf, followed by the other certificates in any order
     * @throws CertificateRefusedException if the chain does not identify a valid node, operator or reader
     */
    public Validation validate(X509Certificate[] chain) throws CertificateRefusedException {
        return validate(chain, null);
    }

    /**
     * Like {@link #validate(X509Certificate[])}, but skips the signature checks if the certification path that was
     * found earlier is still valid.
     *
     * @param previous the certification path from an earlier validation of the same chain, or null if there is none
     */
    public Validation validate(X509Certificate[] chain, @Nullable ValidPath previous)
            throws CertificateRefusedException {
        if (chain.length == 0) {
            throw new CertificateRefusedException(Reason.CERTIFICATE_MISSING, "the client presented no certificate");
        }
        try {
            return validateChain(chain, previous);
        } catch (CertificateRefusedException e) {
            throw e.withCertificate(describe(chain[0]));
        } catch (CertificateException | RuntimeException e) {
            // The TLS layer does not parse certificates, so a malformed certificate is not detected until this point.
            log.atDebug()
                    .addKeyValue("reason", Reason.CERTIFICATE_UNREADABLE.label())
                    .setCause(e)
                    .log("Cannot parse a client certificate");
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_UNREADABLE,
                    "the certificate cannot be parsed: " + e.getClass().getSimpleName(),
                    e);
        }
    }

    private Validation validateChain(X509Certificate[] chain, @Nullable ValidPath previous)
            throws CertificateException {
        TrustMaterial.requireLength(chain);
        Instant now = clock.instant();
        HashCode chainHash = hash(chain);
        Validation cached = cache.getIfPresent(chainHash);
        if (cached != null && isCurrent(cached, now)) {
            return cached;
        }
        requireLeafFirst(chain);
        SpiffeId id = LeafValidator.identify(chain[0]);
        TrustPolicy policy = policies.find(id.caller().namespace());
        if (policy == null) {
            requireNotDamaged(id);
        }
        if (policy == null || !policy.trustDomain().equals(id.trustDomain())) {
            throw new CertificateRefusedException(
                    Reason.NAMESPACE_UNKNOWN, "the certificate names an unknown trust domain or namespace");
        }
        ValidPath path = previous != null && previous.isStillValid(policy.material(), chain, now)
                ? previous
                : policy.material().validate(chain, now);
        Validation validation = new Validation(
                id.withNamespace(policy.namespace()), CallIdentity.serial(chain[0]), policy.generation(), path);
        // Check the blocklist after path validation, so that a client cannot use forged certificates to find out which
        // serial numbers are blocked.
        if (policies.isBlocked(validation.id().caller(), validation.serial())) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_BLOCKED,
                    "the certificate was blocked by an administrator; see the console's security page for the reason");
        }
        EnrolledKeys keys = policy.enrolledKeys().orElse(null);
        if (keys != null && !keys.contains(id.caller(), chain[0].getPublicKey())) {
            EnrolledKeys.Absence absence = keys.absenceOf(id.caller(), chain[0].getPublicKey());
            if (absence != EnrolledKeys.Absence.REVOKED) {
                requireNotDamaged(id);
            }
            throw switch (absence) {
                case REVOKED ->
                    new CertificateRefusedException(Reason.KEY_REVOKED, "an administrator has revoked the key");
                case SUPERSEDED ->
                    new CertificateRefusedException(
                            Reason.KEY_SUPERSEDED, "the identity has enrolled another key since this one");
                case REMOVED -> new CertificateRefusedException(Reason.KEY_NOT_ENROLLED, "the identity was removed");
                case UNKNOWN ->
                    new CertificateRefusedException(
                            Reason.KEY_NOT_ENROLLED,
                            "the key is unknown, as after a restore of the gateway or a removal");
            };
        }
        cache.put(chainHash, validation);
        return validation;
    }

    private void requireNotDamaged(SpiffeId id) throws CertificateRefusedException {
        if (policies.isDamaged(id.caller().namespace())) {
            throw new CertificateRefusedException(Reason.NAMESPACE_DAMAGED, "the namespace's stored data is damaged");
        }
    }

    /**
     * Removes the cached validation results whose trust policy has been replaced or deleted. Each result refers to its
     * CA certificates, and would otherwise keep them in memory.
     *
     * @param active the generations (version numbers) of the trust policies that are still in use
     */
    public void retainGenerations(Set<Long> active) {
        cache.asMap().values().removeIf(cached -> !active.contains(cached.generation()));
    }

    /**
     * Returns whether a cached validation result is still valid. Revocation needs no separate check here. Every
     * revocation changes the generation (version number) of the namespace's trust policy, and a result from another
     * generation is rejected.
     */
    private boolean isCurrent(Validation cached, Instant now) {
        TrustPolicy policy = policies.find(cached.id().caller().namespace());
        return policy != null
                && policy.generation() == cached.generation()
                && now.toEpochMilli() <= cached.path().validUntilMillis();
    }

    /**
     * Checks that the leaf comes first. The other certificates may be in any order (RFC 8446 §4.4.2).
     */
    private static void requireLeafFirst(X509Certificate[] chain) throws CertificateRefusedException {
        if (chain[0].getBasicConstraints() >= 0
                && Arrays.stream(chain).anyMatch(certificate -> certificate.getBasicConstraints() < 0)) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_ORDER,
                    "the chain starts with a CA certificate; send the client certificate first");
        }
    }

    private static HashCode hash(X509Certificate[] chain) throws CertificateException {
        Hasher hasher = Hashing.sha256().newHasher();
        for (X509Certificate certificate : chain) {
            // Hash each certificate's length as well as its bytes. The certificates have not been parsed yet, so they
            // can be arbitrary bytes. Without the lengths, a client could take a cached chain, move the boundaries
            // between its certificates, and still get a cache hit.
            byte[] encoded = certificate.getEncoded();
            hasher.putInt(encoded.length).putBytes(encoded);
        }
        return hasher.hash();
    }

    private PresentedCertificate describe(X509Certificate leaf) {
        SpiffeId claimed = claimedId(leaf);
        return PresentedCertificate.of(
                leaf,
                claimed,
                claimed != null && policies.serves(claimed.caller().namespace()));
    }

    private static @Nullable SpiffeId claimedId(X509Certificate leaf) {
        try {
            return LeafValidator.identify(leaf);
        } catch (CertificateRefusedException _) {
            return null; // The certificate is being refused anyway, so this parsing error does not need to be reported.
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            validate(chain);
        } catch (RuntimeException | Error e) {
            // Exit the process if the heap is exhausted. If the error were only rethrown, the TLS layer would swallow
            // it and fail only this handshake.
            OutOfMemory.exitOrRefuse(e);
            throw e;
        }
    }
}
