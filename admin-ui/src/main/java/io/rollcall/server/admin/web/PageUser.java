package io.rollcall.server.admin.web;

import io.javalin.http.Context;
import java.util.Optional;

/**
 * The signed-in user for whom a page is rendered.
 *
 * @param user the name that identifies the user in the audit log and in stored records
 * @param displayName the name shown at the top of the page
 * @param csrf the CSRF token that the page's forms submit
 */
public record PageUser(String user, String displayName, String csrf) {

    private static final String ATTRIBUTE = "rollcall.user";

    /** Attaches this user to the request. */
    public void attachTo(Context ctx) {
        ctx.attribute(ATTRIBUTE, this);
    }

    /** Returns the user of this request, or empty if no user is signed in. */
    public static Optional<PageUser> of(Context ctx) {
        return Optional.ofNullable(ctx.attribute(ATTRIBUTE));
    }

    /** Omits the CSRF token, so that it is never logged. */
    @Override
    public String toString() {
        return "PageUser[" + user + "]";
    }
}
