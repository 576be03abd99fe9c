package io.rollcall.server.admin.actions;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleActions;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleBackend.NamespaceSummary;
import io.rollcall.server.admin.ConsoleDeletion;
import io.rollcall.server.admin.ConsoleReports.GatewayMemberView;
import io.rollcall.server.admin.ConsoleReports.GatewayState;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Operation.Done;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;

/** The operations that change the registry of nodes or the gateway cluster. */
public final class RegistryOperations {

    private RegistryOperations() {}

    public static Operation<Done> removeNode(String namespace, int node) {
        return Operation.withoutResult(
                new UserAction("remove-node", namespace, Integer.toString(node), "node " + node + " of " + namespace),
                Role.OPERATOR,
                namespace,
                (gateway, actor, reason) -> gateway.actions().removeNode(actor, namespace, node));
    }

    /** See {@link ConsoleActions#resetBootstrap}. */
    public static Operation<Done> resetBootstrap(String namespace, long epoch, boolean force) {
        return Operation.withoutResult(
                new UserAction("reset-bootstrap", namespace, namespace + ", epoch " + epoch),
                Role.OPERATOR,
                namespace,
                (gateway, actor, reason) -> gateway.actions().resetBootstrap(actor, namespace, epoch, force, reason));
    }

    /** See {@link ConsoleActions#clearLeader}. */
    public static Operation<Done> clearLeader(NamespaceSummary namespace) {
        String name = namespace.name();
        return Operation.withoutResult(
                new UserAction("clear-leader", name, name + ", term " + namespace.term()),
                Role.OPERATOR,
                name,
                (gateway, actor, reason) -> gateway.actions().clearLeader(actor, name, reason));
    }

    /** Returns the name of a namespace that is served or has data. Responds with 404 for any other name. */
    public static String servedOrStoredNamespace(Viewer viewer, String name) {
        ConsoleBackend backend = viewer.backend();
        if (backend.summary(name).isEmpty()
                && backend.enrollment().namespace(name).isEmpty()
                && backend.deletion().unserved().stream()
                        .noneMatch(stored -> stored.name().equals(name))) {
            throw Viewer.noSuchNamespace();
        }
        return name;
    }

    /** See {@link ConsoleDeletion#delete}. */
    public static Operation<Boolean> deleteNamespace(String namespace) {
        return new Operation<>(
                new UserAction("delete-namespace", namespace, namespace),
                Role.ADMINISTRATOR,
                ConsoleBackend.GATEWAY,
                (gateway, actor, reason) -> gateway.deletion().delete(actor, namespace));
    }

    /** Returns a lost or stopped gateway. Responds with 404 if there is none with this id. */
    public static GatewayMemberView absentGateway(Viewer viewer, String id) {
        return viewer.backend().reports().gatewayCluster().gateways().stream()
                .filter(gateway -> gateway.id().equals(id) && gateway.state() != GatewayState.RUNNING)
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse(
                        "No lost or stopped gateway has this ID. The gateway may have returned or been dismissed."));
    }

    public static Operation<Done> dismissGateway(GatewayMemberView absent) {
        return Operation.withoutResult(
                new UserAction("dismiss-gateway", "gateway " + absent.id() + " at " + absent.nodeAddress()),
                Role.ADMINISTRATOR,
                ConsoleBackend.GATEWAY,
                (gateway, actor, reason) -> gateway.actions().dismissGateway(absent.id()));
    }
}
