package io.rollcall.server.store.sqlite;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the content of a database is damaged or too new, as opposed to a failure of the disk or of permissions.
 */
public final class UnusableDatabaseException extends IOException {

    private final String problem;

    UnusableDatabaseException(String message, String problem, @Nullable Exception cause) {
        super(message, cause);
        this.problem = problem;
    }

    /** Returns the problem without the message's file name and advice, such as "it has no SQLite header". */
    public String problem() {
        return problem;
    }
}
