package io.rollcall.adminui.page;

import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import java.util.Locale;

/**
 * The body of a JSON error response.
 *
 * @param error the name of the HTTP status, such as {@code not_found}
 * @param message a human-readable explanation
 */
public record Problem(String error, String message) {

    /**
     * Returns whether the request is for an API path. Errors on such paths are returned as JSON rather than as an HTML
     * page.
     */
    public static boolean isJson(Context ctx) {
        return ctx.path().startsWith("/api/");
    }

    /** Responds with the given status and a JSON error body. */
    public static void json(Context ctx, HttpStatus status, String message) {
        ctx.status(status).json(new Problem(status.name().toLowerCase(Locale.ROOT), message));
    }
}
