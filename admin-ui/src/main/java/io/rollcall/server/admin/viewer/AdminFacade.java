package io.rollcall.server.admin.viewer;

import io.rollcall.process.Version;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.backend.advice.NamespaceIssues;
import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.BootstrapPhase;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.LeaderView;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The gateway as one user may see and change it. Pages and API routes reach the core only through this class
 * and the facades that it returns (I1). Every query treats the namespaces that the user may not view as nonexistent,
 * and every change first checks the user's role.
 *
 * <p>All facades are thread-safe. Queries never wait for a write in progress, and each result is a consistent snapshot.
 * For example, the nodes, counts and leader in a {@link NamespaceDetail} all come from the same revision.
 */
public final class AdminFacade {
    private final Backend backend;
    private final RoleBindings granted;
    private final RoleBindings access;

    /**
     * Creates the facade for a user with the given stored roles. A role in a team is expanded here into the same role
     * in each namespace that the team currently owns. No other code performs this expansion.
     */
    private AdminFacade(Backend backend, RoleBindings granted) {
        this.backend = backend;
        this.granted = granted;
        this.access = granted.teams().isEmpty()
                ? granted
                : granted.resolve(backend.enrollment().state().teams());
    }

    /**
     * Creates the facade for a given set of roles. The factory does not check that the caller holds those roles, so it
     * must be available only to the code that authenticates requests.
     */
    public interface Factory {
        AdminFacade forRoles(RoleBindings access);

        static Factory of(Backend backend) {
            return access -> new AdminFacade(backend, access);
        }
    }

    /**
     * Returns the user's roles as they are stored. Unlike in {@link #access}, a role in a team is not expanded to the
     * team's namespaces.
     */
    public RoleBindings granted() {
        return granted;
    }

    /**
     * Returns the user's effective roles. Each role in a team is expanded to the namespaces that the team owned when
     * this facade was created.
     */
    public RoleBindings access() {
        return access;
    }

    /**
     * Returns a new facade for the same user, in which the team roles are expanded again. It includes a namespace that
     * one of the user's teams has created since this facade was built.
     */
    public AdminFacade refreshed() {
        return new AdminFacade(backend, granted);
    }

    /**
     * Returns a copy of the given roles for display. The copy omits roles in deleted teams, because they have no
     * effect.
     */
    public RoleBindings withoutDeletedTeams(RoleBindings stored) {
        return stored.withoutDeleted(backend.enrollment().state().teams());
    }

    /**
     * Returns another user's stored roles, with each role in a team extended to the team's current namespaces. If this
     * facade's user cannot manage accounts, the roles are returned unchanged, because the result could otherwise reveal
     * the names of other teams' namespaces.
     */
    public RoleBindings resolve(RoleBindings stored) {
        return access.canManageAccounts() ? new AdminFacade(backend, stored).access : stored;
    }

    /**
     * Builds a set of roles that consists only of {@code role} in the given team, for example for a new API token.
     * Returns empty if the team does not exist or the user may not see it.
     */
    public Optional<RoleBindings> teamRole(String team, Role role) {
        return backend.enrollment()
                .state()
                .teams()
                .find(team)
                .filter(found -> access.allowsInTeam(Role.VIEWER, found.id()))
                .map(found -> RoleBindings.inTeam(found, role));
    }

    /** @throws IllegalArgumentException if one of the teams does not exist; the message is meant for the user */
    public RoleBindings teamRoles(List<String> teams, Role role) {
        return teams.stream()
                .map(team -> teamRole(team, role)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "There is no team named '" + team + "'. Create the team first.")))
                .reduce(RoleBindings.NONE, RoleBindings::union);
    }

    public TeamFacade teams() {
        return new TeamFacade(backend, access);
    }

    public OverviewFacade overview() {
        return new OverviewFacade(
                backend.registry(),
                backend.lastHour(),
                backend.cells(),
                backend.diagnoser().names(),
                access);
    }

    public ReportsFacade reports() {
        return new ReportsFacade(backend, access);
    }

    public IncidentFacade incidents() {
        return new IncidentFacade(backend, access);
    }

    public RegistryFacade actions() {
        return new RegistryFacade(backend.actions(), backend.mutes(), access);
    }

    public AdmissionFacade admission() {
        return new AdmissionFacade(
                backend.blocklist(), backend.blockLock(), backend.quotaUsage().quotas(), backend.clock(), access);
    }

    public EnrollmentFacade enrollment() {
        return new EnrollmentFacade(backend.enrollment(), backend.deleter(), actions(), access);
    }

    /**
     * Returns the state of the gateway itself, as opposed to that of a namespace. Gateway-wide issues may mention any
     * namespace, so they are omitted unless the user has access to all namespaces.
     */
    public GatewayView gateway() {
        return new GatewayView(
                Version.current(),
                backend.enrollment().publicAddress().text(backend.nodePort().port()),
                backend.consoleAddress().get(),
                backend.startedAt(),
                Duration.between(backend.startedAt(), backend.clock().instant()),
                access.canViewAll() ? gatewayIssues() : List.of());
    }

    private List<Issue> gatewayIssues() {
        Set<NamespaceName> served =
                backend.registry().all().stream().map(NamespaceRegistry::name).collect(Collectors.toSet());
        return backend.alarms().all().stream()
                .filter(alarm ->
                        alarm.subject().namespace().filter(served::contains).isEmpty())
                .map(alarm -> NamespaceIssues.of(
                        alarm,
                        alarm.subject().namespace().map(name -> name + ": ").orElse("gateway: ")))
                .toList();
    }

    /**
     * Returns the registry ID, which is generated when the store is created, and replaced when the store is restored.
     * Two revisions can be compared only if they belong to the same registry ID.
     */
    public String registryId() {
        return backend.registry().id();
    }

    /** Reads the time of the last backup from the disk. Returns empty unless the user has access to all namespaces. */
    public Optional<BackupView> backup() {
        if (!access.canViewAll()) {
            return Optional.empty();
        }
        boolean isClustered = backend.cluster().status().isPresent();
        String store = isClustered ? "" : " --data-dir " + dataDirArgument();
        return Optional.of(new BackupView(
                new BackupStamp(backend.dataDir()).read(),
                isClustered,
                "rollcall-gateway backup --keep 14 /var/backups/rollcall%s".formatted(store),
                backend.clock().instant()));
    }

    /**
     * Returns the data directory, quoted for a shell. A user without access to all namespaces gets a placeholder
     * instead.
     */
    public String dataDirArgument() {
        return access.canViewAll() ? ShellWords.quote(backend.dataDir().toString()) : "DATA_DIR";
    }

    /**
     * Removes a lost or stopped gateway from the list of gateways, and from the alarm about missing gateways.
     *
     * @throws IOException if the store did not confirm the change
     * @throws ChangeRefusedException if the gateway is running or is not listed
     */
    public void dismissGateway(String id) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        if (!backend.cluster().dismiss(id)) {
            throw new ChangeRefusedException("the gateway has returned or was already dismissed");
        }
    }

    /** Returns the user's namespaces, ordered by name. */
    public List<NamespaceSummary> namespaces() {
        return backend.registry().all().stream()
                .filter(namespace -> access.canView(namespace.name().value()))
                .map(this::summary)
                .toList();
    }

    /**
     * Returns those of the user's namespaces that have a node on the given machine. A node matches if it enrolled under
     * that machine name, or if it advertises that host. The second test is needed for nodes whose certificates come
     * from an external CA, because they never enroll.
     *
     * @param machine a complete machine name, host name or IP address; the comparison ignores case
     */
    public Set<String> namespacesOfMachine(String machine) {
        if (machine.isEmpty()) {
            return Set.of();
        }
        Stream<String> advertising = backend.registry().all().stream()
                .filter(namespace -> access.canView(namespace.name().value()))
                .filter(namespace -> ClusterHealth.of(backend.registry(), namespace)
                        .nodes()
                        .anyMatch(node -> hasHost(node, machine)))
                .map(namespace -> namespace.name().value());
        return Stream.concat(enrollment().namespacesOfMachine(machine), advertising)
                .collect(Collectors.toSet());
    }

    /** Returns a namespace's summary, which omits the node list, or empty if the namespace does not exist. */
    public Optional<NamespaceSummary> summary(String name) {
        return find(name).map(this::summary);
    }

    /** Returns a namespace and its nodes, which are ordered by id. Returns empty if the namespace does not exist. */
    public Optional<NamespaceDetail> namespace(String name) {
        return find(name).map(this::detail);
    }

    /** Returns the namespace's registered nodes, missing members and enrolled identities as one list, ordered by identity. */
    public List<NodeRow> rows(NamespaceDetail detail) {
        String name = detail.summary().name();
        ClusterHealth cluster = detail.summary().cluster();
        return rows(
                name, cluster, cluster.notReady(), detail.nodes(), enrollment().identities(name));
    }

    private List<NodeRow> rows(
            String name,
            ClusterHealth cluster,
            Stream<NodeHealth> unlisted,
            List<NodeView> nodes,
            List<EnrolledIdentity> identities) {
        NamespaceName namespace = new NamespaceName(name);
        boolean isManaged = enrollment().namespace(name).isPresent();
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
        Predicate<EnrolledIdentity> outdated = enrollment().outdated(name, now);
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

    /** Returns the issues that concern one node. */
    public List<Issue> issuesOfNode(String name, int id) {
        return find(name)
                .map(found -> backend.issues().ofNode(found.name(), ClusterHealth.of(backend.registry(), found), id))
                .orElse(List.of());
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
            List<EnrolledIdentity> enrolled =
                    enrollment().identity(name, identity).stream().toList();
            Stream<NodeHealth> known =
                    identity.nodeId().stream().mapToObj(cluster::node).flatMap(Optional::stream);
            return rows(name, cluster, known, node, enrolled).stream().findFirst();
        });
    }

    /**
     * Returns whether {@link #namespace} lists all running nodes, and includes every write that this gateway has
     * acknowledged to a caller (R1). Returns false if the namespace does not exist.
     */
    public boolean hasCompleteNodeList(String name) {
        return find(name)
                .filter(found -> backend.readiness().hasCompleteNodeList(found.name())
                        && found.barrier().hasAnsweredWrites())
                .isPresent();
    }

    private Optional<NamespaceRegistry> find(String name) {
        return access.visible(name).flatMap(backend.registry()::find);
    }

    private NamespaceDetail detail(NamespaceRegistry namespace) {
        NamespaceSummary summary = summary(namespace);
        NamespaceState state = summary.cluster().state();
        return new NamespaceDetail(
                summary,
                state.nodes().values().stream()
                        .map(node -> backend.views().of(namespace.name(), state, node))
                        .toList(),
                backend.views().settings().timing(namespace.name()).heartbeatInterval(),
                backend.views().settings().timing(namespace.name()).nodeTimeout());
    }

    private NamespaceSummary summary(NamespaceRegistry namespace) {
        NamespaceName name = namespace.name();
        ClusterHealth cluster = ClusterHealth.of(backend.registry(), namespace);
        NamespaceState state = cluster.state();
        return new NamespaceSummary(
                name.value(),
                state.revision(),
                state.bootstrap().epoch(),
                phase(state.bootstrap()),
                backend.views().policies().apply(name),
                state.bootstrap().hasDisks(),
                state.leaderNode().map(node -> leader(state, node)),
                state.leader().term(),
                conflict(state.leader()),
                cluster,
                backend.mutes().active(name),
                backend.mutes().isThrowaway(name),
                backend.mutes().hidesFaults(name, cluster),
                backend.issues().of(name, cluster));
    }

    private static boolean hasHost(NodeHealth node, String host) {
        String address = node.address();
        String withoutPort = address.substring(0, Math.max(0, address.lastIndexOf(':')));
        return withoutPort.equalsIgnoreCase(host) || withoutPort.equalsIgnoreCase("[" + host + "]");
    }

    private static LeaderView leader(NamespaceState state, Node node) {
        return new LeaderView(
                node.id().value(),
                node.details().host(),
                node.details().port(),
                state.leader().since());
    }

    private static Optional<NamespaceSummary.Conflict> conflict(LeaderRegister leader) {
        NodeId incumbent = leader.incumbent();
        return Optional.ofNullable(leader.conflict())
                .map(conflict -> new NamespaceSummary.Conflict(
                        conflict.term(),
                        incumbent == null ? 0 : incumbent.value(),
                        conflict.claimant().value(),
                        conflict.reporter().value()));
    }

    private static BootstrapPhase phase(Bootstrap bootstrap) {
        if (bootstrap.confirmed()) {
            return BootstrapPhase.CONFIRMED;
        }
        return bootstrap.isOpen() ? BootstrapPhase.OPEN : BootstrapPhase.GRANTED;
    }
}
