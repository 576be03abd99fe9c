package io.rollcall.server.tenant.enroll;

import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The checks of an identity that are the same for join tokens, pods and renewals. */
public final class IdentityRules {
    private IdentityRules() {}

    /**
     * Returns the instructions for enrolling a machine again under its previous identity. They apply to a key that is
     * no longer enrolled, but was not revoked or replaced. Clients and the console both show this text.
     */
    public static String readmissionAdvice(String namespace, IdentityName name) {
        String option = name.nodeId().isPresent() ? "node-id" : name.kind().label();
        return readmissionAdvice(name.toString(), namespace + " --" + option + " " + name.name());
    }

    /** Returns the same instructions for any node, with the placeholders NAMESPACE and NODE. */
    public static String readmissionAdvice() {
        return readmissionAdvice("node/NODE", "NAMESPACE --node-id NODE");
    }

    private static String readmissionAdvice(String identity, String arguments) {
        return "keep the machine's data and credentials. If it should be " + identity
                + ", run 'rollcall join-token create "
                + arguments
                + "', and then 'ROLLCALL_JOIN_TOKEN=JOIN-TOKEN rollcall enroll --credentials DIR' on the machine. This locks out any other"
                + " machine with that ID";
    }

    static void requireNotRevoked(EnrolledIdentity identity) throws EnrollmentRefusedException {
        if (identity.revocation() != null) {
            throw Reason.IDENTITY_REVOKED.because(identity.name() + " was revoked at "
                    + seconds(identity.revocation().at())
                    + "; to enroll it again, an administrator must first run 'rollcall node remove "
                    + identity.namespace().name() + " " + identity.name() + "'");
        }
    }

    /**
     * Refuses a key whose record shows that it was revoked or replaced. A client stops retrying after such a refusal,
     * so the gateway sends it only if a record proves the revocation or replacement. A missing record proves nothing,
     * because a valid key also lacks its record after the store was restored from an older backup.
     */
    static void requireNotBlocked(EnrolledKey key) throws EnrollmentRefusedException {
        if (key.revoked()) {
            throw Reason.IDENTITY_REVOKED.because("this key of " + key.identity() + " was revoked, and stays blocked;"
                    + " enroll in an empty credentials directory");
        }
        if (key.replaced()) {
            throw Reason.KEY_REPLACED.because("another key has replaced this key as " + key.identity()
                    + "; stop this client. To use the machine again, enroll an empty credentials directory");
        }
    }

    /** Checks that an enrolled key may still renew its credentials without a new join token. */
    static void requireRenewable(EnrolledIdentity identity, Instant now) throws EnrollmentRefusedException {
        requireNotRevoked(identity);
        if (identity.state(now) == EnrolledIdentity.State.EXPIRED) {
            throw Reason.KEY_EXPIRED.because("the key of " + identity.name() + " has not been used for 30 days; enroll"
                    + " the directory again with a new join token");
        }
    }

    static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
