package io.rollcall.server.admin.viewer;

import io.rollcall.server.admin.ConsoleActions;
import io.rollcall.server.admin.ConsoleBackend;
import java.io.IOException;

/**
 * Wraps {@link ConsoleActions} so that each action is refused unless the user has the required role in the namespace.
 */
final class PermittedActions implements ConsoleActions {
    private final ConsoleActions gateway;
    private final RoleBindings access;

    PermittedActions(ConsoleActions gateway, RoleBindings access) {
        this.gateway = gateway;
        this.access = access;
    }

    @Override
    public void removeNode(Actor actor, String namespace, int node) throws ActionRefusedException {
        require(access, Role.OPERATOR, namespace);
        gateway.removeNode(actor, namespace, node);
    }

    @Override
    public void resetBootstrap(Actor actor, String namespace, long epoch, boolean force, String reason)
            throws ActionRefusedException {
        require(access, Role.OPERATOR, namespace);
        gateway.resetBootstrap(actor, namespace, epoch, force, reason);
    }

    @Override
    public void clearLeader(Actor actor, String namespace, String reason) throws ActionRefusedException {
        require(access, Role.OPERATOR, namespace);
        gateway.clearLeader(actor, namespace, reason);
    }

    @Override
    public void dismissGateway(String id) throws IOException, ActionRefusedException {
        require(access, Role.ADMINISTRATOR, ConsoleBackend.GATEWAY);
        gateway.dismissGateway(id);
    }

    /**
     * Refuses the action unless {@code access} includes the role.
     *
     * @param namespace the namespace in which the role is required, or {@link ConsoleBackend#GATEWAY} if the role is
     *     required in all namespaces
     */
    static void require(RoleBindings access, Role role, String namespace) throws ActionRefusedException {
        if (!access.allows(role, namespace)) {
            throw new ActionRefusedException(RoleBindings.missingRoleMessage(role, namespace));
        }
    }
}
