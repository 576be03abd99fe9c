package io.rollcall.adminui.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.adminui.viewer.Viewer;

/** Serves {@code /api/v1/gateways}, which lists the members of the gateway cluster. */
public final class GatewaysApi {
    public void register(RoutesConfig routes) {
        routes.get(
                "/api/v1/gateways",
                ctx -> ctx.json(
                        Viewer.of(ctx).backend().reports().gatewayCluster().gateways()));
    }
}
