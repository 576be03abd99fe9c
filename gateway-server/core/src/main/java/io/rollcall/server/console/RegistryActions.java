package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleActions;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.BootstrapReset;
import io.rollcall.peer.NodeRemoval;
import io.rollcall.server.failure.Patience;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ResetBootstrap;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Submits administrators' changes to the registry, as the services do with those of nodes and operators, or has the gateway
 * do so that decides. Thread-safe.
 */
public final class RegistryActions implements ConsoleActions {
    private static final int DEADLINE_SECONDS = 10;
    private static final String NO_ANSWER =
            "The registry did not answer in time. It may still be done: look again in a while.";

    private final Registry registry;
    private final DistantRegistry distant;
    private final Patience patience;
    private final Clock clock;

    /**
     * @param distant asked where another gateway decides
     * @param patience with which administrators wait for one that does
     */
    public RegistryActions(Registry registry, DistantRegistry distant, Patience patience, Clock clock) {
        this.registry = registry;
        this.distant = distant;
        this.patience = patience;
        this.clock = clock;
    }

    @Override
    public void removeNode(Actor by, String namespace, int node) throws ActionRefusedException {
        submit(action(by, namespace).setRemoveNode(NodeRemoval.newBuilder().setNodeId(node)));
    }

    @Override
    public void resetBootstrap(Actor by, String namespace, long epoch, boolean force, String because)
            throws ActionRefusedException {
        submit(action(by, namespace)
                .setResetBootstrap(BootstrapReset.newBuilder()
                        .setEpoch(epoch)
                        .setForce(force)
                        .setBecause(because)));
    }

    private static AdministratorAction.Builder action(Actor by, String namespace) {
        return AdministratorAction.newBuilder()
                .setNamespace(namespace)
                .setUser(by.user())
                .setAddress(by.address());
    }

    private void submit(AdministratorAction.Builder built) throws ActionRefusedException {
        AdministratorAction action = built.build();
        NamespaceRegistry namespace = NamespaceName.parse(action.getNamespace())
                .flatMap(registry::find)
                .orElseThrow(
                        () -> new ActionRefusedException("Nothing was changed: the namespace is not served any more."));
        try {
            ActionOutcome outcome = patience.ask(
                            () -> namespace.isDecidedHere() ? act(namespace, action) : distant.act(action))
                    .get(DEADLINE_SECONDS, TimeUnit.SECONDS);
            if (!outcome.getRefusal().isEmpty()) {
                throw new ActionRefusedException(outcome.getRefusal());
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RefusedException refused) {
                throw new ActionRefusedException("Nothing was changed: " + refused.getMessage() + ".");
            }
            if (e.getCause() instanceof TimeoutException) {
                throw new ActionRefusedException(NO_ANSWER);
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new ActionRefusedException(NO_ANSWER);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ActionRefusedException("The gateway is shutting down. Look whether it was done when it is back.");
        }
    }

    /** Does what an administrator asks for at another gateway's console. Fails where this one does not decide. */
    CompletableFuture<ActionOutcome> act(AdministratorAction action) {
        return act(registry.of(new NamespaceName(action.getNamespace())), action);
    }

    private CompletableFuture<ActionOutcome> act(NamespaceRegistry namespace, AdministratorAction action) {
        CallIdentity by = new CallIdentity(null, "console/" + action.getUser(), action.getAddress(), "", "");
        return switch (action.getActionCase()) {
            case REMOVE_NODE -> {
                int node = action.getRemoveNode().getNodeId();
                yield submit(namespace, by, new RemoveNode(NodeId.of(node), 0, true, clock.instant()))
                        .thenApply(
                                removal -> outcome(removal.found() ? "" : "Node " + node + " is not there any more."));
            }
            case RESET_BOOTSTRAP -> {
                BootstrapReset reset = action.getResetBootstrap();
                yield submit(
                                namespace,
                                by,
                                new ResetBootstrap(
                                        reset.getForce(), reset.getEpoch(), reset.getBecause(), clock.instant()))
                        .thenApply(done -> outcome(""));
            }
            case ACTION_NOT_SET ->
                CompletableFuture.completedFuture(
                        outcome("Nothing was changed: the gateway that decides does not know this action yet."));
        };
    }

    private static <R> CompletableFuture<R> submit(NamespaceRegistry to, CallIdentity by, Command<R> command) {
        return to.submit(by, command);
    }

    private static ActionOutcome outcome(String refusal) {
        return ActionOutcome.newBuilder().setRefusal(refusal).build();
    }
}
