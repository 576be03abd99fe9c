package io.rollcall.server.api.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.MarkRolledBack;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.registry.RestoreTimers;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.UpdateRestored;
import io.rollcall.server.registry.liveness.LeaseSweeper;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.server.tenant.identity.EnrollmentState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the nodes that return to a {@linkplain Restored restored} namespace (B11). Every gateway reports the nodes
 * that it refuses, and does so again after each refusal. The owner stores them, removes those that have been readmitted
 * or have stayed away, and ends the wait once all nodes have had time to return. The owner also recognizes a rollback
 * of its store by the keys that it has lost (B7). Must be used by one thread at a time.
 */
public final class RestoreChecks {
    public static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(RestoreChecks.class);

    private final Registry registry;
    private final LeaseSweeper sweeper;
    private final LastRefusals refusals;
    private final EnrollmentState enrollment;
    private final NamespaceQuotas quotas;
    private final Forwarding forwarding;
    private final LostBranchDetector lostBranches;
    private final Ticker ticker;

    /** The namespaces whose last command is still being committed. */
    private final Set<NamespaceName> pending = ConcurrentHashMap.newKeySet();

    public RestoreChecks(
            RegistryPart nodes,
            LastRefusals refusals,
            TenantPart tenants,
            Forwarding forwarding,
            LostBranchDetector lostBranches,
            Ticker ticker) {
        this.registry = nodes.registry();
        this.sweeper = nodes.sweeper();
        this.refusals = refusals;
        this.enrollment = tenants.state();
        this.quotas = tenants.quotas();
        this.lostBranches = lostBranches;
        this.ticker = ticker;
        this.forwarding = forwarding;
    }

    /** Checks all namespaces. Does not wait for the changes to be committed. */
    public void run() {
        for (NamespaceRegistry namespace : registry.all()) {
            NamespaceState state = namespace.state();
            checkForRollback(namespace, state.bootstrap());
            state.bootstrap().restored().ifPresent(restored -> check(namespace, state, restored));
        }
    }

    /** The record of a key outlasts its certificates, so a valid certificate without one shows that it was lost. */
    private void checkForRollback(NamespaceRegistry namespace, Bootstrap bootstrap) {
        NamespaceName name = namespace.name();
        List<RefusedNode> refused = refusals.lockoutsOf(name).stream()
                .filter(lockout -> lockout.getValue().cause() == HandshakeFailure.Reason.KEY_NOT_ENROLLED)
                .map(lockout ->
                        new RefusedNode(lockout.getKey(), lockout.getValue().key()))
                .toList();
        if (refused.isEmpty() || bootstrap.needsReset(quotas.bootstrapPolicy(name))) {
            return;
        }
        RefusedKeys keys = RefusedKeys.of(namespace);
        if (bootstrap.restored().isPresent()) {
            keys.markCounted(refused);
        } else if (namespace.isOwner()) {
            Map<Boolean, List<RefusedNode>> byLoss = keys.selectDue(refused, ticker.read()).stream()
                    .collect(Collectors.partitioningBy(node -> isUnknown(name, node)));
            keys.markCounted(byLoss.getOrDefault(false, List.of()));
            List<RefusedNode> lost = byLoss.getOrDefault(true, List.of()).stream()
                    .distinct()
                    .limit(Restored.MAX_REFUSED)
                    .toList();
            if (!lost.isEmpty()) {
                lostBranches.reportUnknownKey(name, lost.getFirst().id());
                submit(namespace, new MarkRolledBack(lost, registry.clock().instant()));
            }
        }
    }

    private void check(NamespaceRegistry namespace, NamespaceState state, Restored restored) {
        NamespaceName name = namespace.name();
        // Read the time first. A node that is refused just before the wait ends is then stored with that end.
        boolean endsWait = restored.isWaiting() && sweeper.hasCompleteNodeList(name);
        List<Map.Entry<NodeId, LastRefusal>> lockouts = refusals.lockoutsOf(name);
        List<RefusedNode> refused = lockouts.stream()
                .flatMap(lockout -> asEvidence(name, lockout, restored).stream())
                .filter(node -> !restored.refused().contains(node) && !isReadmitted(name, node, state, restored))
                .distinct()
                .limit(Restored.MAX_REFUSED - restored.refused().size())
                .toList();
        List<RefusedNode> refusedAgain = findRefusedAgain(namespace, restored, lockouts);
        if (!namespace.isOwner()) {
            if (!refused.isEmpty() || !refusedAgain.isEmpty()) {
                forwarding.reportRefused(name, ImmutableList.copyOf(Iterables.concat(refused, refusedAgain)));
            }
            return;
        }
        RestoreTimers timers = RestoreTimers.of(namespace);
        timers.recordRefusals(refusedAgain);
        timers.update(restored, ticker.read());
        LongFunction<Duration> service = time -> sweeper.serviceSince(namespace, time);
        boolean mayForget = !state.bootstrap().needsReset(quotas.bootstrapPolicy(name));
        List<RefusedNode> released = restored.refused().stream()
                .filter(node ->
                        isReadmitted(name, node, state, restored) || (mayForget && timers.mayForget(node, service)))
                .toList();
        Instant now = registry.clock().instant();
        if (endsWait || !refused.isEmpty() || !released.isEmpty()) {
            submit(namespace, new UpdateRestored(refused, released, endsWait, now));
        } else {
            timers.changedOutlook(restored, mayForget, service, now).ifPresent(outlook -> submit(namespace, outlook));
        }
    }

    /** The refusals that the previous check of a namespace has seen. */
    private static final class SeenRefusals {
        private Set<Map.Entry<NodeId, LastRefusal>> lockouts = Set.of();
    }

    /**
     * Returns the recorded nodes that this gateway has refused since the last check, on any evidence. While the record
     * is full, its nodes also stand for those that did not fit, so any refusal counts for all of them.
     */
    private static List<RefusedNode> findRefusedAgain(
            NamespaceRegistry namespace, Restored restored, List<Map.Entry<NodeId, LastRefusal>> lockouts) {
        SeenRefusals seen = namespace.runtime().get(SeenRefusals.class, SeenRefusals::new);
        Set<NodeId> ids = lockouts.stream()
                .filter(lockout -> !seen.lockouts.contains(lockout))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        seen.lockouts = Set.copyOf(lockouts);
        boolean isFull = restored.refused().size() == Restored.MAX_REFUSED;
        return restored.refused().stream()
                .filter(node -> isFull ? !ids.isEmpty() : ids.contains(node.id()))
                .toList();
    }

    private void submit(NamespaceRegistry namespace, Command<?> command) {
        NamespaceName name = namespace.name();
        if (pending.add(name)) {
            namespace.submit(command).whenComplete((_, failure) -> {
                pending.remove(name);
                if (failure != null) { // A failing store has its own alarm.
                    log.debug("{}: cannot store the state of the restore; the next check retries", name, failure);
                }
            });
        }
    }

    /**
     * Returns the node if its refusal suggests that it got its credentials after the backup.
     *
     * <p>The backup may lack even the CA of such a node, and a client with an expired certificate only tries to renew
     * it. The gateway then cannot verify the node's claim. Such claims count only while the namespace waits, so that an
     * unauthenticated client cannot prevent a bootstrap later on. During the wait, a false claim does count, and can
     * keep the namespace from starting a new cluster for as long as it is repeated.
     */
    private Optional<RefusedNode> asEvidence(
            NamespaceName name, Map.Entry<NodeId, LastRefusal> lockout, Restored restored) {
        NodeId id = lockout.getKey();
        LastRefusal refusal = lockout.getValue();
        if (enrollment.namespaces().find(name.value()).isEmpty()) {
            return restored.isWaiting() ? Optional.of(new RefusedNode(id, "")) : Optional.empty();
        }
        boolean counts = restored.isWaiting() || refusal.evidence() != LastRefusal.Evidence.CLAIMED;
        return Optional.of(new RefusedNode(id, refusal.key())).filter(node -> counts && isUnknown(name, node));
    }

    /** A node with an enrolled key renews its credentials by itself, and the store knows any other stored key. */
    private boolean isUnknown(NamespaceName name, RefusedNode node) {
        return !node.key().isEmpty()
                && !isEnrolled(name, node)
                && enrollment
                        .namespaces()
                        .find(name.value())
                        .filter(managed -> enrollment
                                .identities()
                                .findCachedKey(managed.ref(), node.key())
                                .isEmpty())
                        .isPresent();
    }

    /** Returns whether the node is back. While the namespace waits, a session from the backup does not show that. */
    private boolean isReadmitted(NamespaceName name, RefusedNode refused, NamespaceState state, Restored restored) {
        return (refused.key().isEmpty() || isEnrolled(name, refused))
                && state.live(refused.id())
                        .filter(node -> node.status() == NodeStatus.ACTIVE)
                        .filter(node -> !restored.isWaiting() || node.joinedAt().isAfter(restored.at()))
                        .isPresent();
    }

    private boolean isEnrolled(NamespaceName name, RefusedNode node) {
        return enrollment
                .identity(name.value(), IdentityName.node(node.id().value()))
                .filter(identity -> identity.key().equals(node.key()))
                .isPresent();
    }
}
