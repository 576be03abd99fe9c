package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;

/** Receives the initial state of each namespace and then every committed change, in revision order. */
public interface RegistryListener {

    /**
     * Called when the gateway starts serving a namespace, before any change to that namespace is reported.
     *
     * @param state the state loaded from the store
     * @param history the retained log entries leading up to that state, oldest first and without gaps
     */
    default void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {}

    /**
     * Called when this gateway becomes the owner of a namespace that it serves, before the gateway makes any change to
     * that namespace.
     *
     * @param state the current state, including everything that other gateways have committed
     */
    default void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {}

    /**
     * Called when this gateway stops being the owner of the namespace. If the gateway stops serving a namespace that it
     * owns, this method is called just before {@link #end}.
     */
    default void demoted(NamespaceName namespace) {}

    /**
     * Called when the gateway stops serving a namespace. The gateway may serve the namespace again later. If a commit
     * was in progress, {@link #committed} may still be called for the namespace afterward, and the listener must ignore
     * that call.
     */
    default void end(NamespaceName namespace) {}

    /** Called instead of {@link #end} if the namespace is no longer served only because its data is damaged. */
    default void endAsDamaged(NamespaceName namespace) {
        end(namespace);
    }

    /**
     * Called on the writer thread when a batch has changed the namespace, after the state is visible to readers and
     * before any caller gets a reply. Must not block or throw.
     */
    void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries);
}
