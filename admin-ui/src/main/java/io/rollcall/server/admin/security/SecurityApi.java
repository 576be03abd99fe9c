package io.rollcall.server.admin.security;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.admin.web.json.ActionRoutes;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.tenant.blocklist.MemberCertificate;

/**
 * Serves {@code /api/v1/security}, which lists certificate validity periods, blocked certificates and refusal counts.
 */
public record SecurityApi(AuditedActions actions) {
    public void register(RoutesConfig routes) {
        ActionRoutes changes = new ActionRoutes(routes, actions);
        changes.post(
                "/api/v1/certificates/block",
                (ctx, body) -> BlockOperations.block(certificate(body)),
                "member",
                "serial");
        changes.post("/api/v1/certificates/unblock", SecurityApi::unblock, "member", "serial");
        routes.get("/api/v1/security", ctx -> {
            AdminFacade gateway = Viewer.of(ctx).facade();
            ctx.json(new JsonObject()
                    .put("credentials", gateway.security().credentials())
                    .put("blocks", gateway.security().blocks())
                    .put("refusals", gateway.events().refusals()));
        });
    }

    private static Operation<Done> unblock(Context ctx, JsonBody body) {
        MemberCertificate certificate = certificate(body);
        return BlockOperations.unblock(
                BlockOperations.existingBlock(Viewer.of(ctx), certificate.member(), certificate.serial()));
    }

    private static MemberCertificate certificate(JsonBody body) {
        try {
            return new MemberCertificate(body.requiredText("member"), body.requiredText("serial"));
        } catch (IllegalArgumentException e) {
            throw new BadRequestResponse(String.valueOf(e.getMessage())); // The message names the field.
        }
    }
}
