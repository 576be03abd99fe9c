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

    /** Returns the likely cause of a node that has stopped responding because this credential has expired. */
    LikelyCause expired() {
        return new LikelyCause(this == TOKEN ? Refusal.TOKEN_EXPIRED : HandshakeFailure.Reason.CERTIFICATE_EXPIRED);
    }

    Lifetime lifetime(CredentialUse use) {
        return this == TOKEN ? use.token() : use.certificate();
    }

    /**
     * A credential counts only if the node has used it after its renewal was due, because a node that has renewed
     * presents the new credentials only with its next heartbeat. An open stream counts as a use of the certificate,
     * whose renewal needs a new connection, but not of the token, because a stream keeps its first token.
     */
    boolean isRenewalOverdue(CredentialUse use) {
        return lifetime(use).isRenewalOverdue(this == TOKEN ? use.presentedAt() : use.activeAt());
    }
}
