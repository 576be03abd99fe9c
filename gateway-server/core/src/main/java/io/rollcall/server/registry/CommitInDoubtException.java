package io.rollcall.server.registry;

import java.io.IOException;

/** A commit may have taken effect or not: the store did not answer in time. See {@link RegistryStore#settle}. */
public final class CommitInDoubtException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param message a sentence for the operator */
    public CommitInDoubtException(String message, Throwable cause) {
        super(message, cause);
    }
}
