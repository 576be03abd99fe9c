package io.rollcall.server.access.https;

import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.ApiError;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Sends errors as JSON. An error's reason is the name of its HTTP status, such as {@code not_found}. */
public final class Problem {

    private Problem() {}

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
        return JsonMapper.shared()
                .valueToTree(of(HttpStatus.forStatus(refusal.getStatus()), String.valueOf(refusal.getMessage())))
                .toString();
    }

    /** Responds with the given status and a JSON error body. */
    public static void json(Context ctx, HttpStatus status, String message) {
        ctx.status(status).json(of(status, message));
    }

    private static ApiError of(HttpStatus status, String message) {
        return new ApiError(status.name().toLowerCase(Locale.ROOT), message);
    }
}
