package io.rollcall.server.admin.web;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.Header;
import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.MonitoringEndpoint;
import io.rollcall.server.access.https.Problem;
import io.rollcall.server.registry.Freshness;
import java.time.Duration;
import java.util.List;

/**
 * Handles requests while the gateway's state is stale (R2). API responses then carry the age of the state in the
 * {@code Age} header (RFC 9111 §5.1).
 *
 * <p>If another gateway is known to have newer state, this gateway is "behind", and may have missed the removal of an
 * account or an API token (I2). This filter then responds with 503, before the request is authenticated. Only assets
 * and monitoring endpoints stay available.
 */
public record StaleStateFilter(Freshness freshness, Pages pages, List<MonitoringEndpoint> monitoring) {
    private static final String RETRY_SECONDS = "5";
    private static final String BEHIND_MESSAGE =
            "This gateway has lost contact with etcd, and another gateway has newer data. Use the console of another"
                    + " gateway, or restore this gateway's connection to etcd.";

    public void register(RoutesConfig routes) {
        routes.before(this::check);
    }

    private void check(Context ctx) {
        Duration age = freshness.age();
        if (!age.isZero() && Problem.isJson(ctx)) {
            ctx.header(Header.AGE, Long.toString(age.toSeconds()));
        }
        if (freshness.isBehind() && !ctx.path().startsWith("/assets/") && !isAcceptedByMonitoring(ctx)) {
            refuse(ctx);
        }
    }

    private boolean isAcceptedByMonitoring(Context ctx) {
        return monitoring.stream()
                .anyMatch(endpoint -> endpoint.paths().contains(ctx.path())
                        && endpoint.caller(ctx.header(Header.AUTHORIZATION)).isPresent());
    }

    private void refuse(Context ctx) {
        HttpStatus status = HttpStatus.SERVICE_UNAVAILABLE;
        ctx.status(status).header(Header.RETRY_AFTER, RETRY_SECONDS).skipRemainingHandlers();
        // Close the connection, so that a load balancer can send the retry to another gateway. Prometheus would
        // otherwise keep retrying on this connection.
        ctx.header(Header.CONNECTION, "close");
        if (Problem.isJson(ctx)) {
            Problem.json(ctx, status, BEHIND_MESSAGE);
        } else if (RefreshHandler.isRefresh(ctx)) {
            ctx.header("Rollcall-Reload", "true"); // The open page reloads, which replaces its old data with the error.
        } else {
            if (ctx.method().equals(HandlerType.GET)) {
                ctx.header("Refresh", RETRY_SECONDS); // The browser returns to the page once the gateway has recovered.
            }
            pages.renderError(ctx, new ErrorReport(status.getCode(), "Gateway out of date", BEHIND_MESSAGE, ""));
        }
    }
}
