package io.rollcall.server.admin.viewer;

import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.BootstrapReset;
import io.rollcall.peer.LeaderClearing;
import io.rollcall.peer.NodeRemoval;
import io.rollcall.server.admin.backend.RegistryActions;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.Mute;
import io.rollcall.server.tenant.state.Mutes;
import io.rollcall.server.tenant.state.NamespaceRecord;
import java.io.IOException;
import java.time.Duration;

/**
 * The part of {@link AdminFacade} that changes a namespace's registry of nodes, or mutes its cluster. These actions
 * require the operator role. A method may block for a few seconds, and its change is durable when it returns.
 */
public final class RegistryFacade {
    private final RegistryActions actions;
    private final Mutes mutes;
    private final RoleBindings access;

    RegistryFacade(RegistryActions actions, Mutes mutes, RoleBindings access) {
        this.actions = actions;
        this.mutes = mutes;
        this.access = access;
    }

    /** See {@link Mutes#start}. */
    public Mute mute(Actor actor, NamespaceRecord namespace, Duration duration, String reason)
            throws IOException, ChangeRefusedException {
        access.require(Role.OPERATOR, namespace.name());
        return mutes.start(actor.administrator(), namespace, duration, reason);
    }

    /** See {@link Mutes#end}. */
    public void unmute(Actor actor, NamespaceRecord namespace) throws IOException, ChangeRefusedException {
        access.require(Role.OPERATOR, namespace.name());
        mutes.end(actor.administrator(), namespace);
    }

    /**
     * Ends a node's session, or drops the entry of a failed node.
     *
     * @throws ChangeRefusedException if the node does not exist or the change cannot be made
     */
    public void evictNode(Actor actor, String namespace, int node) throws ChangeRefusedException {
        actions.submit(permittedAction(actor, namespace)
                .setEvictNode(NodeRemoval.newBuilder().setNodeId(node)));
    }

    /**
     * Drops the entry of a failed node. Also succeeds if the node is not listed.
     *
     * @throws ChangeRefusedException if the node holds a lease or the change cannot be made
     */
    public void removeStoppedNode(Actor actor, String namespace, int node) throws ChangeRefusedException {
        actions.submit(permittedAction(actor, namespace)
                .setRemoveStoppedNode(NodeRemoval.newBuilder().setNodeId(node)));
    }

    /** Removes a node whose identity has just been revoked or deleted. Also succeeds if the node is not listed. */
    public void removeRevokedNode(Actor actor, String namespace, int node) throws ChangeRefusedException {
        actions.submit(permittedAction(actor, namespace)
                .setRemoveRevokedNode(NodeRemoval.newBuilder().setNodeId(node)));
    }

    /**
     * Clears the recorded leader and term within the current epoch, so that a report of any term is accepted again.
     *
     * @param reason the user's reason, which is written to the audit log
     * @throws ChangeRefusedException if the change cannot be made
     */
    public void clearLeader(Actor actor, String namespace, String reason) throws ChangeRefusedException {
        actions.submit(permittedAction(actor, namespace)
                .setClearLeader(LeaderClearing.newBuilder().setReason(reason)));
    }

    /**
     * Resets the namespace's bootstrap state. This starts a new epoch, in which the next node that registers creates a
     * new cluster.
     *
     * @param epoch the epoch to end; the reset is refused if this is no longer the current epoch
     * @param force whether to reset even though nodes are running
     * @param reason the user's reason for the reset, which is written to the audit log
     * @throws ChangeRefusedException if the reset is refused or cannot be made
     */
    public void resetBootstrap(Actor actor, String namespace, long epoch, boolean force, String reason)
            throws ChangeRefusedException {
        actions.submit(permittedAction(actor, namespace)
                .setResetBootstrap(BootstrapReset.newBuilder()
                        .setEpoch(epoch)
                        .setForce(force)
                        .setReason(reason)));
    }

    private AdministratorAction.Builder permittedAction(Actor actor, String namespace) throws ChangeRefusedException {
        access.require(Role.OPERATOR, namespace);
        return AdministratorAction.newBuilder()
                .setNamespace(namespace)
                .setUser(actor.user())
                .setAddress(actor.address());
    }
}
