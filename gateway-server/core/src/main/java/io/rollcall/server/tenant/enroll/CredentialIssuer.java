package io.rollcall.server.tenant.enroll;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.tenant.authority.Authorities;
import io.rollcall.server.tenant.authority.SigningKeys;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.RenewalLog;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Issues a certificate and a token to an identity whose request has been verified. They are signed with the namespace's
 * current CA and token key. Thread-safe.
 */
record CredentialIssuer(
        Authorities authorities,
        RenewalLog renewals,
        Rollout rollout,
        Supplier<IdentityConfig> config,
        SecureRandom random,
        Clock clock) {
    /**
     * A node renews its certificate at a random point between 45 and 55 percent of the certificate's lifetime, so that
     * nodes that enrolled together do not keep renewing at the same time.
     */
    private static final double MIN_RENEWAL_POINT = 0.45;

    private static final double MAX_RENEWAL_POINT = 0.55;

    /**
     * Checks that this gateway's master key decrypts the namespace's CA. Call this method before an enrollment is
     * stored, so that a gateway that cannot issue credentials does not use up a join token.
     */
    void requireCanIssue(ManagedNamespace namespace) throws EnrollmentRefusedException {
        signer(namespace, namespace.signing(clock.instant()));
    }

    String version(ManagedNamespace namespace) {
        return rollout.version(namespace);
    }

    IssuedCredentials issue(ManagedNamespace namespace, EnrolledIdentity identity, EnrollmentRequest request)
            throws EnrollmentRefusedException {
        String version = version(namespace);
        Instant now = clock.instant();
        Authority authority = namespace.signing(now);
        // For an ephemeral node, and for any identity in a throwaway namespace, the store holds the time of the last
        // renewal. One certificate lifetime after that time, the gateway may reuse the node's ID (E6) or delete the
        // namespace (E7), so the certificate must have expired by then. For these identities, count the lifetime from
        // the stored time, which can be slightly earlier than now.
        Instant start = identity.storesRenewalsIn(namespace) ? Comparators.min(now, identity.renewedAt()) : now;
        Instant expiry = start.plus(identity.lifetimeIn(namespace));
        if (authority.retiresAt() != null) {
            // The CA is being replaced, so let the certificate expire no later than the CA is retired. The normal
            // expiry can be later if the certificate lifetime was increased after the CA's rotation began.
            expiry = Comparators.min(expiry, authority.retiresAt());
        }
        SigningKeys.Signed signed = signer(namespace, authority)
                .sign(
                        config.get(),
                        new SigningKeys.Holder(namespace.name(), identity.name(), identity.ephemeral(), request.key()),
                        now,
                        expiry);
        renewals.renewed(identity, now, authority.generation());
        rollout.recordIfCurrent(namespace, identity, Objects.requireNonNullElse(request.installedVersion(), version));
        long renewAfter = Math.round(
                Duration.between(now, expiry).toSeconds() * random.nextDouble(MIN_RENEWAL_POINT, MAX_RENEWAL_POINT));
        return new IssuedCredentials(
                identity.name(),
                signed,
                namespace.trusted(now).stream().map(Authority::certificate).collect(Collectors.joining()),
                version,
                Duration.ofSeconds(renewAfter),
                rollout.revocations(namespace));
    }

    private SigningKeys signer(ManagedNamespace namespace, Authority authority) throws EnrollmentRefusedException {
        return authorities
                .signer(namespace.ref(), authority)
                .orElseThrow(() -> Reason.WRONG_MASTER_KEY.because("the gateway's master key does not decrypt the"
                        + " namespace's CA; its administrator must install the correct master-key-file"));
    }
}
