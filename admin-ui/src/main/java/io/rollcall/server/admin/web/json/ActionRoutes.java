package io.rollcall.server.admin.web.json;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.Request;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Registers API routes that perform an operation and return nothing. Below {@code /api/v1}, each has the same path as
 * the console page that confirms the action. Like that page, it requires the user to give a reason.
 */
public record ActionRoutes(RoutesConfig routes, AuditedActions actions) {
    /** Registers a route whose request has only the reason. */
    public void post(String path, Function<Context, Operation<Done>> operation) {
        post(path, Request.Reason.class, Request.Reason::reason, (ctx, _) -> operation.apply(ctx));
    }

    public <R extends Request> void post(
            String path, Class<R> type, Function<R, String> reason, BiFunction<Context, R, Operation<Done>> operation) {
        routes.post(path, ctx -> {
            R request = JsonBody.of(ctx, type);
            actions.perform(ctx, operation.apply(ctx, request), JsonBody.reason(reason.apply(request)));
            ctx.status(HttpStatus.NO_CONTENT);
        });
    }
}
