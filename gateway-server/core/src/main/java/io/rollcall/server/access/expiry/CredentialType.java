package io.rollcall.server.access.expiry;

import io.rollcall.server.access.auth.CredentialUse;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.Lifetime;
import io.rollcall.server.base.error.Refusal;
import java.util.Locale;

/** The two credentials of a node. */
public enum CredentialType {
    CERTIFICATE,
    TOKEN;

    /** Returns the name that appears in messages and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the {@link LikelyCause} to report for a node whose heartbeats stopped because this credential expired.
     */
    LikelyCause expired() {
        return new LikelyCause(this == TOKEN ? Refusal.TOKEN_EXPIRED : HandshakeFailure.Reason.CERTIFICATE_EXPIRED);
    }

    Lifetime lifetime(CredentialUse use) {
        return this == TOKEN ? use.token() : use.certificate();
    }

    /**
     * Returns whether the node was still using this credential after it should have renewed it.
     *
     * <p>The check uses the time of the credential's last use instead of the current time. The gateway sees renewed
     * credentials only with the node's next heartbeat, so it could otherwise report a node that has just renewed.
     *
     * <p>An open stream counts as a use of the certificate, because a node must reconnect to present a new certificate.
     * It does not count as a use of the token, because a stream keeps the token with which it was opened, even after
     * the node has obtained a new one.
     */
    boolean isRenewalOverdue(CredentialUse use) {
        return lifetime(use).isRenewalOverdue(this == TOKEN ? use.presentedAt() : use.activeAt());
    }
}
