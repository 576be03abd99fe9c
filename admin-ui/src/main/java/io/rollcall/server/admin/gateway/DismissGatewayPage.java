package io.rollcall.server.admin.gateway;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionPage;
import java.util.List;

/** Serves {@code /gateways/{id}/dismiss}, which removes a lost or stopped gateway from the Gateways page. */
public record DismissGatewayPage(ActionPage page) {
    private static final String PATH = "/gateways/{id}/dismiss";

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> {
            GatewayMemberView absent = absentGateway(ctx);
            page.show(ctx, form(absent), GatewayOperations.dismissGateway(absent));
        });
        routes.post(PATH, ctx -> {
            GatewayMemberView absent = absentGateway(ctx);
            page.execute(ctx, form(absent), GatewayOperations.dismissGateway(absent));
        });
    }

    private static GatewayMemberView absentGateway(Context ctx) {
        return GatewayOperations.absentGateway(Viewer.of(ctx), ctx.pathParam("id"));
    }

    private static ActionForm form(GatewayMemberView absent) {
        return new ActionForm(
                        "Dismiss the " + absent.state().label() + " gateway " + absent.nodeAddress() + "?",
                        List.of(
                                "The gateway is no longer listed or reported as missing. It rejoins if it starts again.",
                                "Keep its data directory. Verification of the audit logs still requires the log of gateway "
                                        + absent.id() + "."),
                        "Dismiss gateway",
                        "/gateways")
                .withVersion(absent.reportedAt().toString());
    }
}
