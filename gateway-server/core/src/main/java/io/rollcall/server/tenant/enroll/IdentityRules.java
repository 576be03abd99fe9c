package io.rollcall.server.tenant.enroll;

import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.Identities;
import io.rollcall.server.tenant.state.ManagedNamespace.Ref;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The rules for an identity that apply whichever proof a request has. */
final class IdentityRules {
    private IdentityRules() {}

    static void requireNotRevoked(EnrolledIdentity identity) throws EnrollmentRefusedException {
        if (identity.revocation() != null) {
            throw Reason.IDENTITY_REVOKED.because(identity.name() + " was revoked at "
                    + seconds(identity.revocation().at())
                    + "; to enroll it again, an administrator must first run 'rollcall node forget "
                    + identity.namespace().name() + " " + identity.name() + "'");
        }
    }

    /** Checks that the identity's key may still get credentials without a new proof. */
    static void requireRenewable(EnrolledIdentity identity, Instant now) throws EnrollmentRefusedException {
        requireNotRevoked(identity);
        if (identity.state(now) == EnrolledIdentity.State.EXPIRED) {
            throw Reason.KEY_EXPIRED.because("the key of " + identity.name() + " has not been used for 30 days; enroll"
                    + " the directory again with a new join token");
        }
    }

    /** Checks that the namespace may have one more identity. */
    static void requireCapacity(Identities identities, Ref namespace, EnrollmentLimits limits)
            throws EnrollmentRefusedException {
        long max = limits.maxIdentities(namespace);
        if (identities.all(namespace).size() >= max) {
            throw Reason.NO_FREE_NODE_ID.because(namespace.name() + " has reached its limit of " + max + " enrolled"
                    + " identities; remove unused ones with 'rollcall node forget', or raise quota-nodes");
        }
    }

    static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
