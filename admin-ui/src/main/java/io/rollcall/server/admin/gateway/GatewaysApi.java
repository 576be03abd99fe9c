package io.rollcall.server.admin.gateway;

import io.javalin.config.RoutesConfig;
import io.rollcall.admin.GatewayTypes.Gateway;
import io.rollcall.admin.GatewayTypes.GatewayList;
import io.rollcall.process.Build;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.json.ActionRoutes;
import java.util.List;

/** Serves {@code /api/v1/gateways}, which lists the members of the gateway cluster, and dismisses absent ones. */
public record GatewaysApi(AuditedActions actions) {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/gateways", ctx -> {
            List<GatewayMemberView> gateways =
                    new GatewayFacade(Viewer.of(ctx).facade()).cluster().gateways();
            ctx.json(new GatewayList(gateways.stream().map(GatewaysApi::json).toList()));
        });
        new ActionRoutes(routes, actions)
                .post(
                        "/api/v1/gateways/{id}/dismiss",
                        ctx -> GatewayOperations.dismissGateway(
                                GatewayOperations.absentGateway(Viewer.of(ctx), ctx.pathParam("id"))));
    }

    private static Gateway json(GatewayMemberView member) {
        return new Gateway(
                member.id(),
                member.state().label(),
                member.nodeAddress(),
                member.consoleUrl(),
                Build.parse(member.version()).version(),
                member.startedAt(),
                member.ownedNamespaces().size(),
                member.isSelf(),
                member.lag().isEmpty() ? null : member.lag().getAsLong(),
                member.reportedAt());
    }
}
