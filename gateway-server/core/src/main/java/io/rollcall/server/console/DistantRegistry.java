package io.rollcall.server.console;

import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.registry.NamespaceRegistry;
import java.util.concurrent.CompletableFuture;

/** The registry of namespaces for which another gateway decides. Thread-safe. */
@FunctionalInterface
public interface DistantRegistry {
    /** That of a gateway which cannot ask another one. */
    DistantRegistry NONE = action -> CompletableFuture.failedFuture(NamespaceRegistry.decidedElsewhere());

    /**
     * Has the gateway that decides do it.
     *
     * @return fails with a {@link io.rollcall.server.failure.RefusedException} if nothing was changed for certain, and with a
     *     {@link java.util.concurrent.TimeoutException} if that is not known
     */
    CompletableFuture<ActionOutcome> act(AdministratorAction action);
}
