package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;

/**
 * Serves {@code /api/v1/security}, which lists certificate validity periods, blocked certificates and refusal counts.
 */
public final class SecurityApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/security", ctx -> {
            AdminFacade gateway = Viewer.of(ctx).facade();
            ctx.json(new JsonObject()
                    .put("credentials", gateway.reports().credentials())
                    .put("blocks", gateway.admission().blocks())
                    .put("refusals", gateway.reports().refusals()));
        });
    }
}
