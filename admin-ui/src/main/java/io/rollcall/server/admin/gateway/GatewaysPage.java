package io.rollcall.server.admin.gateway;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.base.identity.NamespaceName;
import java.time.Clock;

/**
 * Serves {@code /gateways}, which lists the members of the gateway cluster with their states, namespace counts and
 * replication lag.
 */
public record GatewaysPage(Pages pages, Clock clock) {

    public void register(RoutesConfig routes) {
        routes.get("/gateways", ctx -> pages.renderLive(ctx, () -> view(Viewer.of(ctx))));
    }

    private View view(Viewer viewer) {
        AdminFacade facade = viewer.facade();
        var namespaces = facade.summaries();
        boolean canDismiss = viewer.access().allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        GatewaysModel model = new GatewaysModel(new GatewayFacade(facade).cluster(), canDismiss, clock.instant());
        ApiEquivalent api = new ApiEquivalent("/api/v1/gateways");
        return View.ofAll(namespaces, "Gateways", "gateways", api, new Part("page", "gateways.jte", model));
    }
}
