package io.rollcall.server.admin.backend;

import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.BootstrapReset;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.forward.ActionHandler;
import io.rollcall.server.registry.ClearLeader;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.RemoveStoppedNode;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Submits administrators' changes to the registry. If another gateway owns the affected namespace, the change is
 * forwarded to that gateway instead. Thread-safe.
 *
 * @param remote forwards actions for namespaces that another gateway owns
 * @param noOwnerRetry the retry policy for namespaces that currently have no owner
 * @param hasNoEnrolledKey tests whether a node has no enrolled key, because its identity was revoked or deleted, or
 *     because its namespace has an external CA
 */
public record RegistryActions(
        Registry registry,
        ActionHandler remote,
        NoOwnerRetry noOwnerRetry,
        Predicate<Caller> hasNoEnrolledKey,
        Clock clock) {
    private static final int DEADLINE_SECONDS = 10;
    private static final String TIMEOUT_MESSAGE =
            "The registry did not respond in time. The change may still be applied, so check again shortly.";

    /**
     * Applies an administrator's action, and waits until the change is durable. Throws if that takes longer than
     * {@value #DEADLINE_SECONDS} seconds.
     */
    public void submit(AdministratorAction.Builder builder) throws ChangeRefusedException {
        AdministratorAction action = builder.build();
        NamespaceRegistry namespace = NamespaceName.parse(action.getNamespace())
                .flatMap(registry::find)
                .orElseThrow(() -> new ChangeRefusedException("the namespace is no longer served"));
        try {
            ActionOutcome outcome = noOwnerRetry
                    .execute(() -> namespace.isOwner() ? act(namespace, action) : remote.act(action))
                    .get(DEADLINE_SECONDS, TimeUnit.SECONDS);
            if (!outcome.getRefusal().isEmpty()) {
                throw ChangeRefusedException.withMessage("refused", outcome.getRefusal());
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RefusedException refused) {
                throw new ChangeRefusedException(refused.refusal().name(), String.valueOf(refused.getMessage()));
            }
            if (e.getCause() instanceof TimeoutException) {
                throw ChangeRefusedException.withMessage(ChangeRefusedException.OUTCOME_UNKNOWN, TIMEOUT_MESSAGE);
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException _) {
            throw ChangeRefusedException.withMessage(ChangeRefusedException.OUTCOME_UNKNOWN, TIMEOUT_MESSAGE);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ChangeRefusedException.withMessage(
                    ChangeRefusedException.OUTCOME_UNKNOWN,
                    "The gateway is shutting down. After it restarts, check whether the change was applied.");
        }
    }

    /**
     * Returns the handler of actions that other gateways forward from their consoles. An action fails if this gateway
     * does not own the namespace. The user's account is checked again, because the forwarding gateway may not have
     * received the account's latest change yet (I2).
     *
     * <p>Before it executes an action, this gateway reads all outstanding changes from the shared store. This matters
     * if the action removes a node that was just revoked or blocked at another gateway. If this gateway did not know of
     * the revocation yet, it would remove the node, but then let it register again (E4).
     *
     * @param mayOperate tests whether the given user may change the given namespace
     */
    public ActionHandler forwarded(BiPredicate<String, String> mayOperate) {
        return action -> registry.freshness().catchUp().thenCompose(isCurrent -> {
            if (!isCurrent) {
                return refusal("the gateway that owns the namespace lags behind etcd; try again shortly");
            }
            if (!mayOperate.test(action.getUser(), action.getNamespace())) {
                return refusal("your account was removed, or no longer has the role for this action");
            }
            NamespaceName name = new NamespaceName(action.getNamespace());
            return act(registry.find(name).orElseThrow(NamespaceRegistry::notOwner), action);
        });
    }

    private CompletableFuture<ActionOutcome> act(NamespaceRegistry namespace, AdministratorAction action) {
        CallIdentity identity = new CallIdentity(null, "console/" + action.getUser(), action.getAddress(), "", "");
        Function<Command<?>, CompletableFuture<ActionOutcome>> submit =
                command -> namespace.submit(identity, command).thenApply(_ -> outcome(""));
        return switch (action.getActionCase()) {
            case EVICT_NODE -> {
                int node = action.getEvictNode().getNodeId();
                var eviction = new RemoveNode(NodeId.of(node), 0, RemoveNode.Kind.EVICTION, "", clock.instant());
                yield namespace
                        .submit(identity, eviction)
                        .thenApply(removal -> outcome(removal.found() ? "" : "Node " + node + " no longer exists."));
            }
            case REMOVE_STOPPED_NODE -> {
                NodeId node = NodeId.of(action.getRemoveStoppedNode().getNodeId());
                yield submit.apply(new RemoveStoppedNode(node));
            }
            case REMOVE_REVOKED_NODE -> {
                NodeId node = NodeId.of(action.getRemoveRevokedNode().getNodeId());
                // Remove the node only if its ID has no enrolled key. Since the revocation, the old identity may have
                // been deleted, and a new node may have enrolled with the same ID. That new node must stay registered.
                yield hasNoEnrolledKey.test(new Caller.NodeCaller(namespace.name(), node))
                        ? submit.apply(new RemoveNode(node, 0, RemoveNode.Kind.REVOCATION, "", clock.instant()))
                        : CompletableFuture.completedFuture(outcome(""));
            }
            case CLEAR_LEADER ->
                submit.apply(new ClearLeader(action.getClearLeader().getReason(), clock.instant()));
            case RESET_BOOTSTRAP -> {
                BootstrapReset reset = action.getResetBootstrap();
                yield submit.apply(
                        new ResetBootstrap(reset.getForce(), reset.getEpoch(), reset.getReason(), clock.instant()));
            }
            case ACTION_NOT_SET -> refusal("the gateway that owns the namespace does not support this action");
        };
    }

    private static ActionOutcome outcome(String refusal) {
        return ActionOutcome.newBuilder().setRefusal(refusal).build();
    }

    private static CompletableFuture<ActionOutcome> refusal(String cause) {
        return CompletableFuture.completedFuture(
                outcome(String.valueOf(new ChangeRefusedException(cause).getMessage())));
    }
}
