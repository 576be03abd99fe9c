package io.rollcall.server.admin.web;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.UnsupportedMediaTypeResponse;
import io.rollcall.server.access.https.Problem;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses requests whose parameters cannot be decoded, before any handler reads them. Without this check, Javalin would
 * decode the parameters only when a handler first uses them. Javalin would then throw an exception for an unknown
 * charset or a malformed multipart body, and would silently drop a parameter with invalid percent-encoding.
 */
public final class MalformedRequests {
    public static final String JSON_ONLY = "Send the body as JSON in UTF-8, with 'Content-Type: application/json'.";

    /** Matches a media type other than multipart, with no parameter except the charset UTF-8. */
    private static final Pattern SUPPORTED_TYPE = Pattern.compile(
            "(?!multipart/)[a-z0-9.+-]+/[a-z0-9.+-]+(\\s*;\\s*charset=(utf-8|\"utf-8\"))?", Pattern.CASE_INSENSITIVE);

    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?![0-9a-fA-F]{2})");

    private MalformedRequests() {}

    public static void register(RoutesConfig routes) {
        routes.before(MalformedRequests::check);
    }

    private static void check(Context ctx) {
        String type = ctx.header("Content-Type");
        if (type != null && !SUPPORTED_TYPE.matcher(type).matches()) {
            throw new UnsupportedMediaTypeResponse(
                    Problem.isJson(ctx) ? JSON_ONLY : "Submit forms as application/x-www-form-urlencoded in UTF-8.");
        }
        requireValidEscapes("query string", ctx.queryString());
        if (!Problem.isJson(ctx)) {
            requireValidEscapes("form", ctx.body());
        }
    }

    private static void requireValidEscapes(String part, @Nullable String text) {
        if (text != null && INVALID_ESCAPE.matcher(text).find()) {
            throw new BadRequestResponse("The " + part + " has a % that is not followed by two hex digits.");
        }
    }
}
