package io.rollcall.server.access.expiry;

import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.auth.CredentialUse;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tracks which credentials the nodes of one namespace use. Entries are kept only for the nodes in the namespace's node
 * list, so the quotas on nodes bound the memory. Thread-safe.
 */
final class NamespaceCredentials {
    /**
     * The gateway normally sees a running node use its credentials at least once per heartbeat interval plus this
     * margin. The margin is needed because a heartbeat may be late.
     */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    private final NamespaceName name;
    private final Connections connections;
    private final LastRefusals refusals;

    /** For each node, the credentials that it last used on a connection that has since closed. */
    private final Map<NodeId, CredentialUse> closed = new ConcurrentHashMap<>();

    private final Map<NodeId, LikelyCause> causes = new ConcurrentHashMap<>();
    private volatile NamespaceState state;

    NamespaceCredentials(NamespaceName name, NamespaceState state, Connections connections, LastRefusals refusals) {
        this.name = name;
        this.state = state;
        this.connections = connections;
        this.refusals = refusals;
    }

    void connectionClosed(NodeId node, CredentialUse use) {
        if (state.live(node).isPresent()) {
            closed.merge(node, use, (previous, next) -> previous.activeAt().isAfter(next.activeAt()) ? previous : next);
        }
    }

    void forgetIdleConnections(Instant now) {
        closed.entrySet().removeIf(use -> isIdle(use.getKey(), use.getValue(), now));
    }

    /**
     * Returns whether the node's last use of a connection was longer ago than its node timeout. If so, the node has
     * failed or moved to another gateway, and the credentials that it used on that connection are no longer relevant.
     */
    private boolean isIdle(NodeId id, CredentialUse use, Instant now) {
        Duration maxIdleTime = state.node(id)
                .map(node -> node.timing().nodeTimeout().plus(tolerance(node)))
                .orElse(Duration.ZERO);
        return use.activeAt().plus(maxIdleTime).isBefore(now);
    }

    private static Duration tolerance(Node node) {
        return node.timing().heartbeatInterval().plus(MARGIN);
    }

    /** Returns the credentials that the node has presented last, or empty if the node does not use this gateway. */
    private Optional<CredentialUse> latest(NodeId node, Instant now) {
        CredentialUse latest = closed.get(node);
        latest = latest == null || isIdle(node, latest, now) ? null : latest;
        for (CredentialUse use : connections.credentialsOf(new NodeCaller(name, node))) {
            if (!isIdle(node, use, now) && (latest == null || !use.presentedAt().isBefore(latest.presentedAt()))) {
                latest = use;
            }
        }
        return Optional.ofNullable(latest);
    }

    /**
     * Processes a commit of the registry. Returns the nodes that the commit marks as suspected or failed, if a problem
     * with their credentials probably stopped their heartbeats.
     */
    List<Lockout> committed(NamespaceState after, List<LogEntry> entries, Instant now) {
        NamespaceState before = state;
        state = after;
        List<Lockout> lockouts = new ArrayList<>();
        for (LogEntry entry : entries) {
            switch (entry.change()) {
                case Change.NodeRemoved(var _, var node, var _) -> {
                    causes.remove(node);
                    closed.remove(node);
                }
                case Change.NodeChanged(var node, var _)
                when node.status() == NodeStatus.ACTIVE -> causes.remove(node.id());
                case Change.NodeChanged(var node, var _) ->
                    lockout(node, before, now).ifPresent(lockouts::add);
                case Change.LeaderChanged _, Change.BootstrapChanged _ -> {}
            }
        }
        return Lockout.merge(lockouts);
    }

    private Optional<Lockout> lockout(Node inactive, NamespaceState before, Instant now) {
        NodeId id = inactive.id();
        NodeStatus previous = before.node(id).map(Node::status).orElse(null);
        if (previous == inactive.status()) {
            return Optional.empty(); // The node has been reported already. Only its timeout may have changed.
        }
        // Determine the cause only when the node stops being active. A credential that expires later did not make its
        // heartbeats stop.
        if (previous == NodeStatus.ACTIVE) {
            Optional<LastRefusal> refusal =
                    refusals.of(name, id).filter(LastRefusal::isLockout).findFirst();
            latest(id, now)
                    .flatMap(use -> LikelyCause.of(use, refusal, tolerance(inactive), now))
                    .ifPresent(cause -> causes.put(id, cause));
        }
        return likelyCause(id).map(cause -> new Lockout(name, inactive.status(), cause, List.of(id)));
    }

    Optional<LikelyCause> likelyCause(NodeId node) {
        return Optional.ofNullable(causes.get(node));
    }

    /**
     * Returns two summaries of when the nodes' credentials expire: one for certificates and one for tokens. This method
     * scans all nodes of the namespace.
     */
    List<NodeExpiry> expiries(Instant now) {
        Map<NodeId, CredentialUse> uses = new HashMap<>();
        for (Node node : state.nodes().values()) {
            if (node.isLive()) {
                latest(node.id(), now).ifPresent(use -> uses.put(node.id(), use));
            }
        }
        return Arrays.stream(CredentialType.values())
                .map(type -> expiry(type, uses))
                .toList();
    }

    private NodeExpiry expiry(CredentialType type, Map<NodeId, CredentialUse> uses) {
        LikelyCause expired = type.expired();
        Stream<NodeId> late = uses.entrySet().stream()
                .filter(use -> type.isRenewalOverdue(use.getValue()))
                .map(Map.Entry::getKey);
        Stream<NodeId> lockedOut = causes.entrySet().stream()
                .filter(cause -> cause.getValue().equals(expired))
                .map(Map.Entry::getKey);
        return new NodeExpiry(
                name,
                type,
                uses.values().stream().map(use -> type.lifetime(use).end()).min(Comparator.naturalOrder()),
                Stream.concat(late, lockedOut).distinct().toList());
    }
}
