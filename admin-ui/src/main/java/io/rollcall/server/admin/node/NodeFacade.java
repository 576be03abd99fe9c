package io.rollcall.server.admin.node;

import io.rollcall.peer.NodeRemoval;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The part of {@link AdminFacade} for a namespace's nodes. Queries never block. A change requires the operator role,
 * may block for a few seconds, and is durable when its method returns.
 */
public final class NodeFacade {

    private final Backend backend;
    private final RoleBindings access;

    public NodeFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /**
     * Returns the namespace's registered nodes, missing members and enrolled identities as one list, ordered by
     * identity.
     */
    public List<NodeRow> rows(NamespaceDetail detail) {
        String name = detail.summary().name();
        ClusterHealth cluster = detail.summary().cluster();
        return rows(name, cluster, cluster.notReady(), detail.nodes(), new IdentityFacade(backend, access).all(name));
    }

    private List<NodeRow> rows(
            String name,
            ClusterHealth cluster,
            Stream<NodeHealth> unlisted,
            List<NodeView> nodes,
            List<EnrolledIdentity> identities) {
        NamespaceName namespace = new NamespaceName(name);
        boolean isManaged = backend.managed().find(name).isPresent();
        Map<IdentityName, NodeRow> rows = new TreeMap<>();
        unlisted.forEach(node -> {
            IdentityName id = IdentityName.node(node.id());
            rows.put(id, new NodeRow(id, Optional.of(node), Optional.empty(), Optional.empty(), Optional.empty()));
        });
        for (NodeView node : nodes) {
            IdentityName id = IdentityName.node(node.id());
            Optional<Instant> expiry = isManaged
                    ? Optional.empty()
                    : backend.views().certificateExpiry(namespace, node.entry().id());
            rows.put(id, new NodeRow(id, cluster.node(node.id()), Optional.of(node), Optional.empty(), expiry));
        }
        boolean isClustered = backend.cluster().status().isPresent();
        Instant now = backend.clock().instant();
        Predicate<EnrolledIdentity> outdated = new IdentityFacade(backend, access).outdated(name, now);
        for (EnrolledIdentity identity : identities) {
            Optional<NodeRow> node = Optional.ofNullable(rows.get(identity.name()));
            // A gateway keeps the time of an identity's last renewal in memory, and normally writes it to the store at
            // most every ten minutes. This gateway may therefore be unaware of a renewal at another gateway, or of one
            // before its own restart. The time is exact only if this is the only gateway, and the renewal happened
            // since it started.
            boolean isExact = !isClustered && !identity.renewedAt().isBefore(backend.startedAt());
            IdentityRow enrolled = new IdentityRow(identity, identity.state(now), outdated.test(identity), isExact);
            rows.put(
                    identity.name(),
                    new NodeRow(
                            identity.name(),
                            node.flatMap(NodeRow::health),
                            node.flatMap(NodeRow::registration),
                            Optional.of(enrolled),
                            Optional.empty()));
        }
        return List.copyOf(rows.values());
    }

    /** Returns one entry of the node list, or empty if the identity has none. */
    public Optional<NodeRow> row(String name, IdentityName identity) {
        return find(name).flatMap(found -> {
            ClusterHealth cluster = ClusterHealth.of(backend.registry(), found);
            NamespaceState state = cluster.state();
            List<NodeView> node = identity.nodeId().stream()
                    .mapToObj(id -> state.node(NodeId.of(id)))
                    .flatMap(Optional::stream)
                    .map(listed -> backend.views().of(found.name(), state, listed))
                    .toList();
            List<EnrolledIdentity> enrolled = new IdentityFacade(backend, access)
                    .find(name, identity).stream().toList();
            Stream<NodeHealth> known =
                    identity.nodeId().stream().mapToObj(cluster::node).flatMap(Optional::stream);
            return rows(name, cluster, known, node, enrolled).stream().findFirst();
        });
    }

    /**
     * Returns whether {@link AdminFacade#namespace} lists all running nodes, and includes every write that this gateway
     * has acknowledged to a caller (R1). Returns false if the namespace does not exist.
     */
    public boolean hasCompleteNodeList(String name) {
        return find(name)
                .filter(found -> backend.readiness().hasCompleteNodeList(found.name())
                        && found.barrier().hasAnsweredWrites())
                .isPresent();
    }

    /** Returns one issue for some of a namespace's nodes, which must not be ready for the same reason. */
    public Issue issueOf(NamespaceSummary namespace, List<NodeHealth> nodes) {
        return backend.issues().ofNodes(access.visible(namespace.name()).orElseThrow(), namespace.cluster(), nodes);
    }

    /** Returns the issues that concern one node. */
    public List<Issue> issues(String name, int id) {
        return find(name)
                .map(found -> backend.issues().ofNode(found.name(), ClusterHealth.of(backend.registry(), found), id))
                .orElse(List.of());
    }

    /** Returns a node's details, or empty if the node is not in the registry. */
    public Optional<NodeReport> report(String namespace, int id) {
        return find(namespace).flatMap(found -> {
            NamespaceState state = found.state();
            return nodeId(id).flatMap(state::node).map(node -> backend.views().report(found.name(), state, node));
        });
    }

    /**
     * Returns how far a node has progressed in connecting and joining its cluster, and what prevents the next stage.
     * The node does not have to be registered.
     */
    public Diagnosis diagnosis(String namespace, int id) {
        return find(namespace)
                .flatMap(found -> nodeId(id).map(node -> backend.diagnoser().of(found.name(), found.state(), node)))
                .orElse(Diagnosis.UNSEEN);
    }

    private static Optional<NodeId> nodeId(int id) {
        return id < 0 ? Optional.empty() : Optional.of(NodeId.of(id));
    }

    /**
     * Ends a node's session, or drops the entry of a failed node.
     *
     * @throws ChangeRefusedException if the node does not exist or the change cannot be made
     */
    public void evictNode(Actor actor, String namespace, int node) throws ChangeRefusedException {
        backend.actions()
                .submit(actor.asOperatorOf(namespace, access)
                        .setEvictNode(NodeRemoval.newBuilder().setNodeId(node)));
    }

    /**
     * Drops the entry of a failed node. Also succeeds if the node is not listed.
     *
     * @throws ChangeRefusedException if the node holds a lease or the change cannot be made
     */
    public void removeStoppedNode(Actor actor, String namespace, int node) throws ChangeRefusedException {
        backend.actions()
                .submit(actor.asOperatorOf(namespace, access)
                        .setRemoveStoppedNode(NodeRemoval.newBuilder().setNodeId(node)));
    }

    private Optional<NamespaceRegistry> find(String name) {
        return access.visible(name).flatMap(backend.registry()::find);
    }
}
