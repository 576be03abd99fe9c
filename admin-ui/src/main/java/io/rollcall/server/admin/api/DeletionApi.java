package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.actions.RegistryOperations;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.viewer.Viewer;

/** Serves {@code DELETE /api/v1/namespaces/{name}}, whose body must repeat the name. */
public record DeletionApi(AuditedActions actions) {
    private static final String CONFIRM = "confirm";

    public void register(RoutesConfig routes) {
        routes.delete("/api/v1/namespaces/{name}", ctx -> {
            JsonBody body = JsonBody.of(ctx, CONFIRM, JsonBody.REASON);
            String name = RegistryOperations.servedOrStoredNamespace(Viewer.of(ctx), ctx.pathParam("name"));
            Operation<Boolean> operation = RegistryOperations.deleteNamespace(name);
            actions.requireRole(ctx, operation);
            if (!body.requiredText(CONFIRM).equals(name)) {
                throw body.invalid(CONFIRM, "invalid value (expected: the namespace's name, " + name + ")");
            }
            boolean isComplete = actions.perform(ctx, operation, body.optionalReason());
            ctx.status(isComplete ? HttpStatus.OK : HttpStatus.ACCEPTED).json(new Deletion(name, isComplete));
        });
    }

    record Deletion(String namespace, boolean complete) {}
}
