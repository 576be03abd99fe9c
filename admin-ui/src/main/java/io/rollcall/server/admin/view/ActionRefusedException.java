package io.rollcall.server.admin.view;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an action is refused. The message is shown to the user and explains what was or was not done, and
 * why.
 */
public final class ActionRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    public ActionRefusedException(String message) {
        super(message);
    }

    /** @param cause a clause without a final period */
    public static ActionRefusedException unchanged(@Nullable String cause) {
        return new ActionRefusedException("Nothing was changed: " + cause + ".");
    }
}
