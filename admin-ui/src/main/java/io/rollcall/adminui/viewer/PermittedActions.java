package io.rollcall.adminui.viewer;

import io.rollcall.adminui.ConsoleActions;
import io.rollcall.adminui.ConsoleBackend;
import java.io.IOException;

/**
 * Wraps {@link ConsoleActions} so that each action is refused unless the user has the required role in the namespace.
 */
final class PermittedActions implements ConsoleActions {
    private final ConsoleActions gateway;
    private final Access access;

    PermittedActions(ConsoleActions gateway, Access access) {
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
    static void require(Access access, Role role, String namespace) throws ActionRefusedException {
        if (!access.allows(role, namespace)) {
            throw new ActionRefusedException(Access.missingRoleMessage(role, namespace));
        }
    }
}
