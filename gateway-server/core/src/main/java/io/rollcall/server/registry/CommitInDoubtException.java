package io.rollcall.server.registry;

import java.io.IOException;

/**
 * Thrown when the store did not respond in time, so it is unknown whether a commit took effect. See
 * {@link RegistryStore#resolveCommit}.
 */
public final class CommitInDoubtException extends IOException {

    /** @param message an explanation for the operator */
    public CommitInDoubtException(String message, Throwable cause) {
        super(message, cause);
    }
}
