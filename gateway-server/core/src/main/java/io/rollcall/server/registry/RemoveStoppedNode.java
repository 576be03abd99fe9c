package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.NodeId;
import java.util.Map;

/**
 * Retires a stopped node, so that its cluster no longer expects it (H1). This is the first step when an administrator
 * removes a node.
 *
 * <p>The command is refused if the node holds a lease. The caller cannot reliably check that itself, because only the
 * writer thread of the namespace's owner is certain to have seen every registration.
 */
public record RemoveStoppedNode(NodeId id) implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.STOPPED_NODE_REMOVAL;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value());
    }

    @Override
    public NamespaceState decide(Draft draft) {
        if (draft.state().live(id).isPresent()) {
            throw Refusal.NODES_RUNNING.because(stillRunning("node/" + id));
        }
        draft.retire(id);
        return draft.state();
    }

    /** Returns the error message for an attempt to remove a node that still holds a lease. */
    public static String stillRunning(String node) {
        return node + " holds a lease, so it may still be running. Stop it or revoke it first."
                + " If it has crashed, wait until it is listed as failed.";
    }
}
