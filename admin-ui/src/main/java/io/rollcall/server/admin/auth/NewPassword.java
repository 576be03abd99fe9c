package io.rollcall.server.admin.auth;

import io.javalin.http.Context;
import io.rollcall.server.admin.account.Accounts;
import java.util.Objects;
import java.util.Optional;

/** A new password as submitted in a form, and whether the confirmation field matched it. */
record NewPassword(String text, boolean isConfirmed) {

    static NewPassword from(Context ctx) {
        String text = Objects.requireNonNullElse(ctx.formParam("new_password"), "");
        return new NewPassword(text, text.equals(ctx.formParam("new_password_again")));
    }

    /** Returns an error message for the user, or empty if the password is acceptable. */
    Optional<String> validate() {
        if (!Accounts.hasValidLength(text)) {
            return Optional.of("The new password must have " + Accounts.MIN_PASSWORD_LENGTH + " to "
                    + Accounts.MAX_PASSWORD_LENGTH + " characters; this one has " + text.length() + ".");
        }
        return isConfirmed ? Optional.empty() : Optional.of("The new passwords do not match.");
    }

    /** Omits the password, so that it cannot end up in a log. */
    @Override
    public String toString() {
        return "NewPassword";
    }
}
