package io.rollcall.server.access.https;

import io.javalin.config.RoutesConfig;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Adds security headers to every response. The headers allow only the console's own content to be loaded or run, forbid
 * framing, and disable caching.
 */
public final class SecurityHeaders {

    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                    + " connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'";

    /**
     * Matches IP addresses and localhost. The HSTS header is omitted for these hosts. HSTS applies to all ports of a
     * host, so sending the header would make the browser require HTTPS from every other service on the same machine.
     */
    private static final Pattern IP_OR_LOCALHOST = Pattern.compile("localhost|.*\\.localhost|[0-9.]+|\\[.*");

    private static final String HSTS_ONE_YEAR = "max-age=31536000";

    private SecurityHeaders() {}

    public static void register(RoutesConfig routes) {
        routes.before(ctx -> forEach(ctx.req().getServerName(), ctx::header));
    }

    /**
     * Calls {@code header} with the name and value of each security header.
     *
     * @param host the request's host, or null if the request does not specify a host
     */
    public static void forEach(@Nullable String host, BiConsumer<String, String> header) {
        header.accept("Content-Security-Policy", POLICY);
        header.accept("X-Content-Type-Options", "nosniff");
        // With no-referrer, browsers post a form with "Origin: null". Safari before 16.4 sends no Sec-Fetch-Site
        // either,
        // so the console could not tell that its own form was sent.
        header.accept("Referrer-Policy", "same-origin");
        header.accept("Cross-Origin-Opener-Policy", "same-origin");
        header.accept("Cross-Origin-Resource-Policy", "same-origin");
        header.accept("Cache-Control", "no-store");
        if (host != null && !IP_OR_LOCALHOST.matcher(host).matches()) {
            header.accept("Strict-Transport-Security", HSTS_ONE_YEAR);
        }
    }
}
