package io.rollcall.server.console;

import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.registry.NamespaceRegistry;
import java.util.concurrent.CompletableFuture;

/** Forwards administrator actions for namespaces that another gateway owns. Implementations are thread-safe. */
@FunctionalInterface
public interface RemoteRegistry {
    /** Refuses every action. Used by a gateway that cannot forward to peers. */
    RemoteRegistry NONE = action -> CompletableFuture.failedFuture(NamespaceRegistry.notOwner());

    /**
     * Forwards an action to the namespace's owner.
     *
     * @return a future that fails with {@link io.rollcall.server.error.RefusedException} if nothing was changed, or
     *     with {@link java.util.concurrent.TimeoutException} if the outcome is unknown
     */
    CompletableFuture<ActionOutcome> act(AdministratorAction action);
}
