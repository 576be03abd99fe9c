package io.rollcall.adminui.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.adminui.ConsoleAudit.UserAction;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleReports.GatewayMemberView;
import io.rollcall.adminui.ConsoleReports.GatewayState;
import io.rollcall.adminui.viewer.Role;
import io.rollcall.adminui.viewer.Viewer;
import java.util.List;

/** Serves {@code /gateways/{id}/dismiss}, which removes a lost or stopped gateway from the Gateways page. */
public final class DismissGatewayPage {
    private static final String PATH = "/gateways/{id}/dismiss";

    private final ActionPage page;

    public DismissGatewayPage(ActionPage page) {
        this.page = page;
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> page.show(ctx, form(absentGateway(ctx))));
        routes.post(PATH, ctx -> {
            GatewayMemberView absent = absentGateway(ctx);
            page.execute(
                    ctx,
                    form(absent),
                    new UserAction("dismiss-gateway", "gateway " + absent.id() + " at " + absent.nodeAddress()),
                    Role.ADMINISTRATOR,
                    ConsoleBackend.GATEWAY,
                    (gateway, actor, reason) -> gateway.actions().dismissGateway(absent.id()));
        });
    }

    private static GatewayMemberView absentGateway(Context ctx) {
        return Viewer.of(ctx).backend().reports().gatewayCluster().gateways().stream()
                .filter(gateway -> gateway.id().equals(ctx.pathParam("id")) && gateway.state() != GatewayState.RUNNING)
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse(
                        "No lost or stopped gateway has this ID. The gateway may have returned or been dismissed."));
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
