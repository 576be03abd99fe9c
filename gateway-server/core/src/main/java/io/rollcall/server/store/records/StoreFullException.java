package io.rollcall.server.store.records;

import java.io.IOException;

/** Thrown when the store has no space for a write. Unlike after other failures, the write certainly had no effect. */
public final class StoreFullException extends IOException {

    public StoreFullException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
