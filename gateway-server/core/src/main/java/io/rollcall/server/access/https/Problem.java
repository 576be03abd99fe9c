package io.rollcall.server.access.https;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The body of a JSON error response.
 *
 * @param error a stable reason, which is usually the name of the HTTP status, such as {@code not_found}
 * @param message a human-readable explanation
 */
public record Problem(String error, String message) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * Returns whether the request is for an API path. Errors on such paths are returned as JSON rather than as an HTML
     * page.
     */
    public static boolean isJson(Context ctx) {
        return isJson(ctx.path());
    }

    /** Same as {@link #isJson(Context)}, for a request that has not reached Javalin. */
    public static boolean isJson(@Nullable String path) {
        return path != null && path.startsWith("/api/");
    }

    /** Returns the JSON error body for a request that is refused before it reaches Javalin. */
    public static String toJson(HttpResponseException refusal) {
        return JSON.valueToTree(of(HttpStatus.forStatus(refusal.getStatus()), String.valueOf(refusal.getMessage())))
                .toString();
    }

    /** Responds with the given status and a JSON error body. */
    public static void json(Context ctx, HttpStatus status, String message) {
        ctx.status(status).json(of(status, message));
    }

    private static Problem of(HttpStatus status, String message) {
        return new Problem(status.name().toLowerCase(Locale.ROOT), message);
    }
}
