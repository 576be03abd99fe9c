package io.rollcall.server.auth.expiry;

import io.rollcall.server.auth.CredentialUse;
import io.rollcall.server.auth.cert.Lifetime;
import java.time.Instant;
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
        return new LikelyCause(name() + "_EXPIRED");
    }

    Lifetime lifetime(CredentialUse use) {
        return this == TOKEN ? use.token() : use.certificate();
    }

    /**
     * A stream keeps the token with which it was opened, so a token counts only if the node has presented it again
     * after its renewal was due. A renewed certificate needs a new connection.
     */
    boolean isRenewalOverdue(CredentialUse use, Instant now) {
        return lifetime(use).isRenewalOverdue(this == TOKEN ? use.presentedAt() : now);
    }
}
