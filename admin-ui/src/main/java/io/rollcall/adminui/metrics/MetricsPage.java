package io.rollcall.adminui.metrics;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.HttpStatus;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.signin.ApiTokenAuthenticator;
import io.rollcall.adminui.signin.ScrapeToken;

/**
 * Serves {@code /metrics} in the Prometheus text format. Requests must send a bearer token that {@link ScrapeToken}
 * accepts. Session cookies are not accepted, so even signed-in administrators need a token.
 */
public final class MetricsPage {
    /** The URL path of the metrics. Requests for this path require a bearer token instead of a console session. */
    public static final String PATH = "/metrics";

    private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

    private final ConsoleBackend backend;
    private final ScrapeToken token;
    private final ApiTokenAuthenticator authenticator;

    public MetricsPage(ConsoleBackend backend, ScrapeToken token, ApiTokenAuthenticator authenticator) {
        this.backend = backend;
        this.token = token;
        this.authenticator = authenticator;
    }

    public void register(RoutesConfig routes) {
        // Check the token in a before-handler so that the check covers every HTTP method. Javalin answers HEAD requests
        // itself, without calling the GET handler.
        routes.before(PATH, this::requireToken);
        routes.get(PATH, ctx -> ctx.contentType(TEXT_FORMAT).result(backend.metrics()));
    }

    private void requireToken(Context ctx) {
        if (!token.accepts(ctx.header(Header.AUTHORIZATION))) {
            ctx.status(
                            ctx.header(Header.AUTHORIZATION) == null
                                    ? HttpStatus.UNAUTHORIZED
                                    : authenticator.recordFailure(ctx))
                    .header(Header.WWW_AUTHENTICATE, "Bearer")
                    .contentType("text/plain; charset=utf-8")
                    .result("missing or invalid token; send 'Authorization: Bearer TOKEN', where TOKEN is the contents"
                            + " of the metrics-token file or an API token that has access to all namespaces\n")
                    .skipRemainingHandlers();
        }
    }
}
