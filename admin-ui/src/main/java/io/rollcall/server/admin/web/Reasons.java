package io.rollcall.server.admin.web;

import io.rollcall.text.Printable;
import java.util.Optional;

/** Validates the reason that a user gives for an {@link Operation}, which the audit log records. */
public final class Reasons {

    private static final int MAX_LENGTH = 200;

    private Reasons() {}

    /** Returns the message for an invalid reason, or empty if the reason is valid. */
    public static Optional<String> problem(String reason) {
        if (reason.isEmpty() || reason.length() > MAX_LENGTH) {
            return Optional.of("Enter a reason of 1 to " + MAX_LENGTH + " characters for the audit log.");
        }
        if (!reason.codePoints().allMatch(Reasons::isAllowed)) {
            return Optional.of("Remove the control characters and invisible characters from the reason.");
        }
        return Optional.empty();
    }

    /**
     * Returns whether a character may appear in the reason that a user gives for an action. Besides printable
     * characters, the zero-width joiner and non-joiner are allowed, because Persian and Indic scripts need them.
     */
    private static boolean isAllowed(int codePoint) {
        return Printable.isPrintable(codePoint) || codePoint == 0x200C || codePoint == 0x200D;
    }
}
