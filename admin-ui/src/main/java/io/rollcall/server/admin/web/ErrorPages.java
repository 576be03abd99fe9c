package io.rollcall.server.admin.web;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.ApiError;
import io.rollcall.server.access.https.Problem;
import io.rollcall.server.access.https.limits.LimitExceededException;
import io.rollcall.server.base.logging.GatewayLog;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns errors into an error page or a JSON response. Stack traces are logged and never sent to the browser. */
public record ErrorPages(Pages pages) {

    private static final Logger log = LoggerFactory.getLogger(ErrorPages.class);

    public void register(RoutesConfig routes) {
        routes.exception(HttpResponseException.class, (exception, ctx) -> {
            if (exception instanceof LimitExceededException limit) {
                ctx.header(Header.RETRY_AFTER, limit.retryAfterHeader());
            }
            respond(ctx, HttpStatus.forStatus(exception.getStatus()), userMessage(ctx, exception));
        });
        routes.exception(OutdatedFormResponse.class, (refusal, ctx) -> {
            HttpStatus status = HttpStatus.forStatus(refusal.getStatus());
            String message = String.valueOf(refusal.getMessage());
            if (Problem.isJson(ctx)) {
                Problem.json(ctx, status, message);
            } else {
                pages.renderError(
                        ctx.status(status),
                        new ErrorReport(status.getCode(), "The form is out of date", message, FormOrigin.pageOf(ctx)));
            }
        });
        routes.exception(ChangeRefusedException.class, (refusal, ctx) -> {
            String message = String.valueOf(refusal.getMessage());
            HttpStatus status = refusal.reason().equals(ChangeRefusedException.NOT_FOUND)
                    ? HttpStatus.NOT_FOUND
                    : HttpStatus.CONFLICT;
            if (Problem.isJson(ctx)) {
                ctx.status(status).json(new ApiError(refusal.reason(), message));
            } else {
                respond(ctx, status, message);
            }
        });
        routes.exception(Exception.class, (failure, ctx) -> {
            Map<String, String> path = ctx.path().contains("/namespaces/") ? ctx.pathParamMap() : Map.of();
            log.atError()
                    .addKeyValue("namespace", path.get("name"))
                    .addKeyValue("node", path.get("id"))
                    .setCause(failure)
                    .log("Console request {} {} failed", ctx.method(), ctx.path());
            respond(ctx, HttpStatus.INTERNAL_SERVER_ERROR, "For the cause, read " + GatewayLog.LOCATION + ".");
        });
    }

    private void respond(Context ctx, HttpStatus status, String message) {
        if (Problem.isJson(ctx)) {
            Problem.json(ctx, status, message);
        } else {
            ctx.status(status);
            pages.renderError(ctx, new ErrorReport(status.getCode(), heading(status), message, ""));
        }
    }

    private static String heading(HttpStatus status) {
        return switch (status) {
            case NOT_FOUND -> "Page not found";
            case FORBIDDEN -> "Access denied";
            case INTERNAL_SERVER_ERROR -> "Internal error";
            default -> status.getMessage();
        };
    }

    /**
     * Returns the message to show on the error page. Javalin's default "Endpoint GET /x not found" is replaced, because
     * it only repeats the page's heading.
     */
    private static String userMessage(Context ctx, HttpResponseException exception) {
        String noRoute = Problem.isJson(ctx)
                ? "The API has no route for this method and path. See /api/v1/openapi.yaml."
                : "There is no page at this URL.";
        String message = exception.getMessage();
        return message == null || message.startsWith("Endpoint ") ? noRoute : message;
    }
}
