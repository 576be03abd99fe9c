package io.rollcall.server.registry;

import io.rollcall.server.registry.Restored.RefusedNode;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Collects what has happened at the owner of a {@linkplain Restored restored} namespace since its last periodic check.
 * These events repeat with each attempt of a node, so they are not stored. Thread-safe.
 */
public final class RestoreSignals {
    private Set<RefusedNode> refused = new HashSet<>();
    private boolean hasTurnedAwayNode;

    private RestoreSignals() {}

    public static RestoreSignals of(NamespaceRegistry namespace) {
        return namespace.runtime().get(RestoreSignals.class, RestoreSignals::new);
    }

    /** Records that another gateway has refused the nodes. */
    public synchronized void addRefused(Collection<RefusedNode> nodes) {
        refused.addAll(nodes);
    }

    /** Returns the nodes that other gateways have refused since the last call. */
    public synchronized Set<RefusedNode> takeRefused() {
        Set<RefusedNode> taken = refused;
        refused = new HashSet<>();
        return taken;
    }

    /** Records that a new node could not register, because it would have received the grant. */
    public synchronized void addWaitingNode() {
        hasTurnedAwayNode = true;
    }

    /** Returns whether {@link #addWaitingNode} was called since the last call. */
    public synchronized boolean takeWaitingNode() {
        boolean taken = hasTurnedAwayNode;
        hasTurnedAwayNode = false;
        return taken;
    }
}
