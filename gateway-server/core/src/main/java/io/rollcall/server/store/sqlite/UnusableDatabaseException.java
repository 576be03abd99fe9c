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

    /**
     * Returns only the description of the problem, such as "it has no SQLite header". The exception's full message also
     * contains the file name and advice for the operator.
     */
    public String problem() {
        return problem;
    }
}
