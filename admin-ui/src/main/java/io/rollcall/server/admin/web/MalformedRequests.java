package io.rollcall.server.admin.web;

import com.google.common.base.Strings;
import com.google.common.base.Utf8;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.UnsupportedMediaTypeResponse;
import io.rollcall.server.access.https.Problem;
import io.rollcall.text.InputText;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Refuses requests whose parameters cannot be decoded, before any handler reads them. Without this check, Javalin would
 * decode the parameters only when a handler first uses them. Javalin would then throw an exception for an unknown
 * charset or a malformed multipart body, would silently drop a parameter with invalid percent-encoding, and would
 * replace bytes that are not UTF-8.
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
        requireDecodable("query string", Strings.nullToEmpty(ctx.queryString()).getBytes(StandardCharsets.UTF_8));
        if (!Problem.isJson(ctx)) {
            requireDecodable("form", ctx.bodyAsBytes());
        }
    }

    private static void requireDecodable(String part, byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        if (INVALID_ESCAPE.matcher(text).find()) {
            throw new BadRequestResponse("The " + part + " has a % that is not followed by two hex digits.");
        }
        if (!Utf8.isWellFormed(
                URLDecoder.decode(text, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1))) {
            throw new BadRequestResponse("The " + part + " " + InputText.NOT_UTF8 + ".");
        }
    }
}
