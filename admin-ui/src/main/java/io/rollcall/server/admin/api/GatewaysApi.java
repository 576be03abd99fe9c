package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.viewer.Viewer;
import java.util.List;
import java.util.Map;

/** Serves {@code /api/v1/gateways}, which lists the members of the gateway cluster. */
public final class GatewaysApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/gateways", ctx -> {
            List<GatewayMemberView> gateways =
                    Viewer.of(ctx).facade().reports().gatewayCluster().gateways();
            ctx.json(Map.of("gateways", gateways.stream().map(GatewaysApi::json).toList()));
        });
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
