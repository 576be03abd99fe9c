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
     * Returns whether the node was still using this credential after it should have renewed it. The check uses the time
     * of the credential's last use, not the current time, because a node that has just renewed presents its new
     * credentials only with its next heartbeat.
     *
     * <p>An open stream counts as a use of the certificate, because a node must reconnect to present a new certificate.
     * It does not count as a use of the token, because a stream keeps its first token even after the node has renewed
     * it.
     */
    boolean isRenewalOverdue(CredentialUse use) {
        return lifetime(use).isRenewalOverdue(this == TOKEN ? use.presentedAt() : use.activeAt());
    }
}
