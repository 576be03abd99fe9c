package io.rollcall.server.admin.gateway;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.view.GatewayState;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.base.identity.NamespaceName;

/** The operation that dismisses a lost or stopped gateway. */
final class GatewayOperations {
    private GatewayOperations() {}

    /** Returns a lost or stopped gateway. Responds with 404 if there is none with this id. */
    static GatewayMemberView absentGateway(Viewer viewer, String id) {
        return new GatewayFacade(viewer.facade())
                .cluster().gateways().stream()
                        .filter(gateway -> gateway.id().equals(id) && gateway.state() != GatewayState.RUNNING)
                        .findFirst()
                        .orElseThrow(
                                () -> new NotFoundResponse(
                                        "No lost or stopped gateway has this ID. The gateway may have returned or been dismissed."));
    }

    static Operation<Done> dismissGateway(GatewayMemberView absent) {
        return Operation.withoutResult(
                new UserAction("dismiss-gateway", "gateway " + absent.id() + " at " + absent.nodeAddress()),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, _, _) -> new GatewayFacade(gateway).dismiss(absent.id()));
    }
}
