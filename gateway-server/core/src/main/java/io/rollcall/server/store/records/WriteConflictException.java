package io.rollcall.server.store.records;

import java.io.IOException;

/** Thrown when a write is refused because a record that it depends on has changed. Nothing has been written. */
public final class WriteConflictException extends IOException {
    /** The explanation for the user whose request was refused. */
    public static final String MESSAGE =
            "Nothing was changed, because another request changed the same data first. Check the current state and try again.";

    public WriteConflictException() {
        super(MESSAGE);
    }
}
