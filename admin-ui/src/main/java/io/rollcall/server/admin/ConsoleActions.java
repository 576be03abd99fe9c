package io.rollcall.server.admin;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import java.io.IOException;
import java.util.List;

/**
 * The part of {@link ConsoleBackend} that modifies a namespace's registry of nodes, or the gateway cluster. A change
 * is durable by the time its method returns. A method may block for a few seconds while the change is committed.
 */
public interface ConsoleActions {

    /**
     * Removes a node, whatever its state.
     *
     * @throws ActionRefusedException if the node does not exist or the change cannot be made
     */
    void removeNode(Actor actor, String namespace, int node) throws ActionRefusedException;

    /**
     * Resets the namespace's bootstrap state. This starts a new epoch, in which the next node that registers creates a
     * new cluster.
     *
     * @param epoch the epoch to end; the reset is refused if this is no longer the current epoch
     * @param force whether to reset even though nodes are running
     * @param reason the user's reason for the reset, which is written to the audit log
     * @throws ActionRefusedException if the reset is refused or cannot be made
     */
    void resetBootstrap(Actor actor, String namespace, long epoch, boolean force, String reason)
            throws ActionRefusedException;

    /**
     * Clears the recorded leader and term within the current epoch, so that a report of any term is accepted again.
     *
     * @param reason the user's reason, which is written to the audit log
     * @throws ActionRefusedException if the change cannot be made
     */
    void clearLeader(Actor actor, String namespace, String reason) throws ActionRefusedException;

    /**
     * Removes a lost or stopped gateway from the list of gateways, and from the alarm about missing gateways.
     *
     * @throws IOException if the store did not confirm the change
     * @throws ActionRefusedException if the gateway is running or is not listed
     */
    void dismissGateway(String id) throws IOException, ActionRefusedException;

    /**
     * The console user or API client that requests a change.
     *
     * @param user the user's name
     * @param address the IP address of the user's browser or program
     * @param conditions the conditions for every write to the {@link RecordStore} on this user's behalf. They fail if
     *     the user's account or API token is changed or removed while the request is in progress.
     */
    record Actor(String user, String address, List<Change> conditions) {}

    /**
     * Thrown when an action is refused. The message is shown to the user and explains what was or was not done, and
     * why.
     */
    final class ActionRefusedException extends Exception {
        private static final long serialVersionUID = 1;

        public ActionRefusedException(String message) {
            super(message);
        }
    }
}
