package io.rollcall.server.admin.view;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an action is refused. The message is shown to the user and explains what was or was not done, and
 * why.
 */
public final class ActionRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final String reason;

    public ActionRefusedException(String message) {
        this("refused", message);
    }

    /** @param reason the stable name of the refusal in the administration API */
    public ActionRefusedException(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }

    /** @param cause a clause, whose final period is optional */
    public static ActionRefusedException unchanged(@Nullable String cause) {
        return unchanged("refused", cause);
    }

    public static ActionRefusedException unchanged(String reason, @Nullable String cause) {
        String period = String.valueOf(cause).endsWith(".") ? "" : ".";
        return new ActionRefusedException(reason, "Nothing was changed: " + cause + period);
    }
}
