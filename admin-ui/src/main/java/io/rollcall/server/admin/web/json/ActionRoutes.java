package io.rollcall.server.admin.web.json;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Registers API routes that perform an operation and return nothing. Below {@code /api/v1}, each has the same path as
 * the console page that confirms the action. Like that page, it requires the user to give a reason.
 */
public record ActionRoutes(RoutesConfig routes, AuditedActions actions) {
    /** @param fields the fields of the request's body, apart from the reason */
    public void post(String path, BiFunction<Context, JsonBody, Operation<Done>> operation, String... fields) {

        String[] withReason =
                Stream.concat(Stream.of(fields), Stream.of(JsonBody.REASON)).toArray(String[]::new);
        routes.post(path, ctx -> {
            JsonBody body = JsonBody.of(ctx, withReason);
            actions.perform(ctx, operation.apply(ctx, body), body.reason());
            ctx.status(HttpStatus.NO_CONTENT);
        });
    }
}
