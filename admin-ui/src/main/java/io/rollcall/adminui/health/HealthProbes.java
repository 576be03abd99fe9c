package io.rollcall.adminui.health;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpStatus;
import io.rollcall.adminui.ConsoleBackend;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Serves {@code /livez} and {@code /readyz}. A GET or HEAD request from any client returns 200 or 503 with a short
 * text.
 *
 * <p>The probes require no credentials, so their responses contain no details about the gateway. A probe's connection
 * is subject to the connection limits for unauthenticated clients.
 */
public final class HealthProbes {
    /** The liveness probe. Status 503 means that the gateway should be restarted. */
    public static final String LIVE = "/livez";

    /** The readiness probe. Status 503 means that new connections should go to another gateway. */
    public static final String READY = "/readyz";

    /** The probe paths, which do not require a session. */
    public static final Set<String> PATHS = Set.of(LIVE, READY);

    private final ConsoleBackend backend;

    public HealthProbes(ConsoleBackend backend) {
        this.backend = backend;
    }

    public void register(RoutesConfig routes) {
        register(routes, LIVE, ctx -> respond(ctx, backend::isLive, "not live"));
        register(routes, READY, ctx -> respond(ctx, backend::isReady, "not ready"));
    }

    /** Registers the handler for both GET and HEAD, because Javalin's default HEAD handler always returns 200. */
    private static void register(RoutesConfig routes, String path, Handler handler) {
        routes.get(path, handler);
        routes.head(path, handler);
    }

    private static void respond(Context ctx, BooleanSupplier check, String failureText) {
        boolean isHealthy = check.getAsBoolean();
        ctx.status(isHealthy ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE)
                .contentType("text/plain; charset=utf-8")
                .result((isHealthy ? "ok" : failureText) + "\n");
    }
}
