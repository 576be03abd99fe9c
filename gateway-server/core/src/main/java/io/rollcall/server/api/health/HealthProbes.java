package io.rollcall.server.api.health;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.MonitoringEndpoint;
import io.rollcall.server.access.https.limits.Requester;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /livez} and {@code /readyz} on the console port. A GET or HEAD request from any client returns 200 or
 * 503 with a short text.
 *
 * <p>The probes require no credentials, so their responses contain no details about the gateway. A probe's connection
 * is subject to the connection limits for unauthenticated clients.
 */
public record HealthProbes(BooleanSupplier isLive, BooleanSupplier isReady, BooleanSupplier servesStaleReads)
        implements MonitoringEndpoint {
    /** The liveness probe. Status 503 means that the gateway should be restarted. */
    static final String LIVE = "/livez";

    /** The readiness probe. Status 503 means that new connections should go to another gateway. */
    private static final String READY = "/readyz";

    /**
     * The query parameter in {@code /readyz?allow-stale}. With it, the readiness probe also passes if the gateway
     * cannot reach etcd, but still serves reads from its local copy of the registry, which may be outdated.
     */
    private static final String ALLOW_STALE = "allow-stale";

    @Override
    public Set<String> paths() {
        return Set.of(LIVE, READY);
    }

    @Override
    public Optional<Requester> caller(@Nullable String authorization) {
        return Optional.of(Requester.PROBE);
    }

    @Override
    public void register(RoutesConfig routes) {
        register(routes, LIVE, ctx -> respond(ctx, isLive.getAsBoolean(), "not live"));
        register(routes, READY, ctx -> respond(ctx, reportsReady(ctx), "not ready"));
    }

    private boolean reportsReady(Context ctx) {
        return isReady.getAsBoolean() || (ALLOW_STALE.equals(ctx.queryString()) && servesStaleReads.getAsBoolean());
    }

    /** Registers the handler for both GET and HEAD, because Javalin 7.2's default HEAD handler always returns 200. */
    private static void register(RoutesConfig routes, String path, Handler handler) {
        routes.get(path, handler);
        routes.head(path, handler);
    }

    static void respond(Context ctx, boolean isHealthy, String failureText) {
        ctx.status(isHealthy ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE)
                .contentType("text/plain; charset=utf-8")
                .result((isHealthy ? "ok" : failureText) + "\n");
    }
}
