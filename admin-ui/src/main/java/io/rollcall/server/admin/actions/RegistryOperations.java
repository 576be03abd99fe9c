package io.rollcall.server.admin.actions;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Operation.Done;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.view.GatewayState;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.RegistryFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;

/** The operations that change the registry of nodes or the gateway cluster. */
public final class RegistryOperations {

    private RegistryOperations() {}

    /** See {@link RegistryFacade#resetBootstrap}. */
    public static Operation<Done> resetBootstrap(String namespace, long epoch, boolean force) {
        return Operation.withoutResult(
                new UserAction("reset-cluster", namespace, namespace + ", epoch " + epoch),
                Role.OPERATOR,
                namespace,
                (gateway, actor, reason) -> gateway.actions().resetBootstrap(actor, namespace, epoch, force, reason));
    }

    /** See {@link RegistryFacade#clearLeader}. */
    public static Operation<Done> clearLeader(NamespaceSummary namespace) {
        String name = namespace.name();
        return Operation.withoutResult(
                new UserAction("clear-leader", name, name + ", term " + namespace.term()),
                Role.OPERATOR,
                name,
                (gateway, actor, reason) -> gateway.actions().clearLeader(actor, name, reason));
    }

    /**
     * Returns {@code name} if the gateway serves that namespace, or still stores data for it. Responds with 404
     * otherwise.
     */
    public static String servedOrStoredNamespace(Viewer viewer, String name) {
        AdminFacade facade = viewer.facade();
        if (facade.summary(name).isEmpty()
                && facade.enrollment().namespace(name).isEmpty()
                && facade.enrollment().unserved().stream()
                        .noneMatch(stored -> stored.name().value().equals(name))) {
            throw Viewer.noSuchNamespace();
        }
        return name;
    }

    /** See {@link EnrollmentFacade#deleteNamespace}. */
    public static Operation<Boolean> deleteNamespace(Viewer viewer, String namespace, boolean force) {
        return new Operation<>(
                new UserAction("delete-namespace", namespace, namespace + (force ? ", forced" : "")),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                viewer.facade().enrollment().delegation(namespace, List.of()),
                (gateway, actor, reason) -> gateway.enrollment().deleteNamespace(actor, namespace, force));
    }

    /** Returns a lost or stopped gateway. Responds with 404 if there is none with this id. */
    public static GatewayMemberView absentGateway(Viewer viewer, String id) {
        return viewer.facade().reports().gatewayCluster().gateways().stream()
                .filter(gateway -> gateway.id().equals(id) && gateway.state() != GatewayState.RUNNING)
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse(
                        "No lost or stopped gateway has this ID. The gateway may have returned or been dismissed."));
    }

    public static Operation<Done> dismissGateway(GatewayMemberView absent) {
        return Operation.withoutResult(
                new UserAction("dismiss-gateway", "gateway " + absent.id() + " at " + absent.nodeAddress()),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, actor, reason) -> gateway.dismissGateway(absent.id()));
    }
}
