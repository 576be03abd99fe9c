package io.rollcall.server.access.auth;

import io.rollcall.server.access.auth.LastRefusal.Evidence;
import io.rollcall.server.access.auth.LastRefusal.Stage;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RegistryListener;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers why this gateway last refused each node and each join token. The refusals are kept only in memory.
 *
 * <p>A refusal is forgotten when the node passes the {@link Stage} at which it was refused, when the node is removed,
 * when the namespace is no longer served, or after {@link #MAX_AGE}.
 *
 * <p>An attacker can claim to be any node, and so cause false refusals in that node's name. These must not push the
 * real ones out of memory. Each refusal therefore has a level of {@link Evidence}, which says how certain it is that
 * the client really was the node. Each namespace has a separate table of limited size for each level. A refusal can
 * thus neither replace nor evict one that has stronger evidence or belongs to another tenant (I1).
 *
 * <p>Thread-safe. No method waits for I/O.
 */
public final class LastRefusals implements RegistryListener {
    /**
     * How long a refusal is kept. If the problem persists and the node keeps retrying, a new refusal replaces the old
     * one within this time. Older refusals remain in the audit log.
     */
    static final Duration MAX_AGE = Duration.ofMinutes(15);

    /**
     * Each table of refusals has room for one entry per node in the namespace's node list, plus this many entries. The
     * namespace's quotas limit the length of the node list, so they also bound the table's memory.
     */
    static final int SPARE_CAPACITY = 256;

    private final Clock clock;
    private final Map<NamespaceName, Tables> namespaces = new ConcurrentHashMap<>();

    public LastRefusals(Clock clock) {
        this.clock = clock;
    }

    /** Records a refusal of the caller. Does nothing unless the caller is a node of a served namespace. */
    public void put(@Nullable Caller caller, LastRefusal refusal) {
        if (caller instanceof NodeCaller node) {
            tables(node.namespace()).ifPresent(tables -> tables.put(node.node(), refusal));
        }
    }

    public void put(NamespaceName namespace, String joinTokenId, LastRefusal refusal) {
        tables(namespace).ifPresent(tables -> tables.put(joinTokenId, refusal));
    }

    /**
     * Records that a node was refused because its clock is wrong. The record is removed when the node next renews its
     * credentials, or fails to do so for another reason.
     *
     * <p>These refusals are stored separately from the others, so that later events do not hide them. A node with a
     * wrong clock cannot renew its credentials, but keeps connecting with the old ones. If the refusal were stored with
     * the others, each successful connection would clear it. And once the old credentials have expired, the refusal for
     * that expiry would replace it, so users would not see the real cause.
     */
    public void putClockSkew(@Nullable NodeCaller node, LastRefusal refusal) {
        if (node != null) {
            tables(node.namespace()).ifPresent(tables -> tables.putClockSkew(node.node(), refusal));
        }
    }

    public Optional<LastRefusal> clockSkewOf(NamespaceName namespace, NodeId node) {
        return tables(namespace).map(tables -> tables.clockSkewOf(node)).filter(this::isRecent);
    }

    /** Returns the nodes that were recently refused because their clocks are wrong (see {@link #clockSkewOf}). */
    public Set<NodeId> nodesWithClockSkew(NamespaceName namespace) {
        return tables(namespace)
                .map(tables -> tables.nodesWithClockSkew(this::isRecent))
                .orElse(Set.of());
    }

    /**
     * Records that a node has successfully passed a stage, such as the check of its token. Forgets the node's refusals
     * at that stage and at earlier ones, because those problems are solved.
     */
    public void passed(@Nullable Caller caller, Stage stage) {
        if (caller instanceof NodeCaller node) {
            tables(node.namespace()).ifPresent(tables -> tables.passed(node.node(), stage));
        }
    }

    /**
     * Returns the node's last refusal at each level of {@link Evidence}. The level says how certain it is that the
     * refused caller really was this node. The refusal with the strongest evidence comes first.
     */
    public Stream<LastRefusal> of(NamespaceName namespace, NodeId node) {
        return find(namespace, node);
    }

    /**
     * Returns the nodes that were refused recently. Ignores refusals in which the client only claimed to be the node,
     * because anyone could have caused those.
     */
    public Set<NodeId> nodesOf(NamespaceName namespace) {
        return tables(namespace)
                .map(tables -> tables.nodesAfter(clock.instant().minus(MAX_AGE)))
                .orElse(Set.of());
    }

    /** Returns each recent refusal of a node's certificate or token, at all levels of {@link Evidence}. */
    public List<Map.Entry<NodeId, LastRefusal>> lockoutsOf(NamespaceName namespace) {
        return tables(namespace).stream()
                .flatMap(tables -> tables.lockouts().stream())
                .filter(lockout -> isRecent(lockout.getValue()))
                .toList();
    }

    public Optional<LastRefusal> ofJoinToken(NamespaceName namespace, String id) {
        return find(namespace, id).findFirst();
    }

    private Stream<LastRefusal> find(NamespaceName namespace, Object subject) {
        return tables(namespace).stream()
                .flatMap(tables -> tables.get(subject).stream())
                .filter(this::isRecent);
    }

    private boolean isRecent(LastRefusal refusal) {
        return refusal.at().plus(MAX_AGE).isAfter(clock.instant());
    }

    private Optional<Tables> tables(NamespaceName namespace) {
        return Optional.ofNullable(namespaces.get(namespace));
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        namespaces.put(namespace, new Tables(state));
    }

    @Override
    public void end(NamespaceName namespace) {
        namespaces.remove(namespace);
    }

    /**
     * Forgets the refusals of nodes that have registered or were removed. Every gateway receives each commit, so a node
     * that registers at one gateway also clears its refusals at the other gateways.
     */
    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        Tables tables = namespaces.get(namespace);
        if (tables == null) {
            return;
        }
        NamespaceState before = tables.state;
        tables.state = after;
        for (LogEntry entry : entries) {
            switch (entry.change()) {
                case Change.NodeChanged(var node, var _)
                when node.status() == NodeStatus.ACTIVE
                        && before.node(node.id())
                                .filter(node::differsOnlyInTiming)
                                .isEmpty() -> tables.passed(node.id(), Stage.REGISTRATION);
                // Forget the refusals of a removed node. If a node recovers after a refusal, the only evidence may be
                // that it has sent heartbeats since. Removing the node erases that evidence, so an old refusal would
                // look like a current problem.
                case Change.NodeRemoved(var _, var node, var _) -> tables.passed(node, Stage.REGISTRATION);
                case Change.NodeChanged _, Change.LeaderChanged _, Change.BootstrapChanged _ -> {}
            }
        }
    }

    /**
     * The refusals of one namespace, in one table for each level of {@link Evidence} and one for clock skew. In each
     * table, the oldest refusal comes first. A refusal is keyed by its subject, which is the {@link NodeId} of the
     * refused node or the ID of the refused join token.
     */
    private static final class Tables {
        private final Map<Evidence, Map<Object, LastRefusal>> byEvidence = new EnumMap<>(Evidence.class);
        private final Map<NodeId, LastRefusal> clockSkews = new LinkedHashMap<>();
        private volatile NamespaceState state;

        Tables(NamespaceState state) {
            this.state = state;
        }

        synchronized void put(Object subject, LastRefusal refusal) {
            if (refusal.stage() == Stage.ENROLLMENT && subject instanceof NodeId node) {
                // The node has failed to enroll or renew for a reason other than its clock. The clock is checked before
                // anything else, so it must be correct now. Forget any earlier refusal about the clock.
                clockSkews.remove(node);
            }
            append(byEvidence.computeIfAbsent(refusal.evidence(), _ -> new LinkedHashMap<>()), subject, refusal);
        }

        synchronized void putClockSkew(NodeId node, LastRefusal refusal) {
            append(clockSkews, node, refusal);
        }

        synchronized @Nullable LastRefusal clockSkewOf(NodeId node) {
            return clockSkews.get(node);
        }

        synchronized Set<NodeId> nodesWithClockSkew(Predicate<LastRefusal> isRecent) {
            clockSkews.values().removeIf(isRecent.negate());
            return Set.copyOf(clockSkews.keySet());
        }

        private <K> void append(Map<K, LastRefusal> table, K subject, LastRefusal refusal) {
            // Remove the old entry first, because put() alone would not move it to the end of the eviction order.
            table.remove(subject);
            table.put(subject, refusal);
            while (table.size() > SPARE_CAPACITY + state.nodes().size()) {
                table.remove(table.keySet().iterator().next());
            }
        }

        synchronized void passed(NodeId node, Stage stage) {
            if (stage == Stage.ENROLLMENT) {
                clockSkews.remove(node);
            }
            for (Map<Object, LastRefusal> table : byEvidence.values()) {
                table.computeIfPresent(node, (_, refusal) -> refusal.stage().compareTo(stage) > 0 ? refusal : null);
            }
        }

        synchronized Set<NodeId> nodesAfter(Instant time) {
            Set<NodeId> nodes = new HashSet<>();
            byEvidence.forEach((evidence, table) -> table.forEach((subject, refusal) -> {
                if (subject instanceof NodeId node
                        && evidence != Evidence.CLAIMED
                        && refusal.at().isAfter(time)) {
                    nodes.add(node);
                }
            }));
            return nodes;
        }

        synchronized List<Map.Entry<NodeId, LastRefusal>> lockouts() {
            List<Map.Entry<NodeId, LastRefusal>> lockouts = new ArrayList<>();
            byEvidence
                    .values()
                    .forEach(table -> table.forEach((subject, refusal) -> {
                        if (subject instanceof NodeId node && refusal.stage().checksCredentials()) {
                            lockouts.add(Map.entry(node, refusal));
                        }
                    }));
            return lockouts;
        }

        synchronized List<LastRefusal> get(Object subject) {
            return byEvidence.values().stream()
                    .map(table -> table.get(subject))
                    .filter(Objects::nonNull)
                    .toList();
        }
    }
}
