package io.rollcall.server.admin.auth;

import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Determines the console's own origin. Headers such as {@code X-Forwarded-Host} are ignored, because any client can
 * send them.
 *
 * @param external the value of {@code console-url}, or empty if the origin is taken from each request
 */
public record ConsoleOrigin(Optional<URI> external) {

    private static final int HTTPS_PORT = 443;

    /** Returns the absolute URI under which browsers reach a path of the console. */
    URI resolve(Context ctx, String path) {
        try {
            return new URI(external.map(URI::toString).orElseGet(() -> requested(ctx)) + path);
        } catch (URISyntaxException _) {
            throw new BadRequestResponse("The request's host name is invalid.");
        }
    }

    /**
     * Returns whether an {@code Origin} header names this console. Two origins are accepted: the one in
     * {@code console-url}, and the one to which this request was addressed. The latter lets administrators connect
     * directly to the gateway while the proxy at {@code console-url} is down.
     */
    boolean matches(Context ctx, @Nullable String origin) {
        return requested(ctx).equals(origin)
                || external.filter(url -> url.toString().equals(origin)).isPresent();
    }

    /**
     * Returns whether {@code console-url} is set, and the request names a different host or port. Either the browser
     * has used another address, or a proxy has replaced the {@code Host} header.
     */
    boolean differsFromRequest(Context ctx) {
        return external.filter(url -> !url.toString().equals(requested(ctx))).isPresent();
    }

    /** Builds the origin from the server name and port, because HTTP/2 has no Host header. */
    private static String requested(Context ctx) {
        int port = ctx.req().getServerPort();
        return "https://" + ctx.req().getServerName() + (port == HTTPS_PORT ? "" : ":" + port);
    }
}
