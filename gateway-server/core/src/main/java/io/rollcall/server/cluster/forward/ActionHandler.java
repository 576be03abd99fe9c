package io.rollcall.server.cluster.forward;

import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.base.error.RefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Carries out an administrator's action on a namespace, here or at the namespace's owner. Thread-safe. */
@FunctionalInterface
public interface ActionHandler {
    /**
     * @return a future that fails with {@link RefusedException} if nothing was changed, or with
     *     {@link TimeoutException} if the outcome is unknown
     */
    CompletableFuture<ActionOutcome> act(AdministratorAction action);
}
