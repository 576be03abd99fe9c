package io.rollcall.server.admin.web;

import io.rollcall.text.Printable;
import java.util.Optional;

/** Validates the reason that a user gives for an {@link Operation}, which the audit log records. */
public final class Reasons {

    private static final int MAX_LENGTH = 200;

    private Reasons() {}

    /** Returns the message for an invalid reason, or empty if the reason is valid. */
    public static Optional<String> problem(String reason) {
        if (reason.isEmpty() || reason.codePointCount(0, reason.length()) > MAX_LENGTH) {
            return Optional.of("Enter a reason of 1 to " + MAX_LENGTH + " characters for the audit log.");
        }
        if (!reason.codePoints().allMatch(Printable::isPrintable)) {
            return Optional.of("Remove the control characters and invisible characters from the reason.");
        }
        return Optional.empty();
    }
}
