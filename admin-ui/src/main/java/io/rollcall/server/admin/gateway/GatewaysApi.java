package io.rollcall.server.admin.gateway;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.json.ActionRoutes;
import io.rollcall.server.admin.web.json.JsonObject;
import java.util.List;
import java.util.Map;

/** Serves {@code /api/v1/gateways}, which lists the members of the gateway cluster, and dismisses absent ones. */
public record GatewaysApi(AuditedActions actions) {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/gateways", ctx -> {
            List<GatewayMemberView> gateways =
                    Viewer.of(ctx).facade().gateways().cluster().gateways();
            ctx.json(Map.of("gateways", gateways.stream().map(GatewaysApi::json).toList()));
        });
        new ActionRoutes(routes, actions)
                .post(
                        "/api/v1/gateways/{id}/dismiss",
                        (ctx, body) -> GatewayOperations.dismissGateway(
                                GatewayOperations.absentGateway(Viewer.of(ctx), ctx.pathParam("id"))));
    }

    private static JsonObject json(GatewayMemberView member) {
        return new JsonObject()
                .put("id", member.id())
                .put("state", member.state().label())
                .put("node_address", member.nodeAddress())
                .put("console_url", member.consoleUrl())
                .put("version", member.version())
                .put("started_at", member.startedAt())
                .put("owned_namespaces", member.ownedNamespaces().size())
                .put("is_self", member.isSelf())
                .put("lag", member.lag().isEmpty() ? null : member.lag().getAsLong())
                .put("reported_at", member.reportedAt());
    }
}
