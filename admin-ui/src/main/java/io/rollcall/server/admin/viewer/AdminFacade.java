package io.rollcall.server.admin.viewer;

import io.rollcall.admin.ClusterTypes.LeaderConflict;
import io.rollcall.process.Build;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.backend.advice.NamespaceIssues;
import io.rollcall.server.admin.view.BootstrapPhase;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.LeaderView;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The gateway as one user may see and change it. Pages and API routes reach the core only through this class and the
 * facades that are built from it (I1). Every query treats the namespaces that the user may not view as nonexistent, and every
 * change first checks the user's role. This class has the queries that most pages need, and each subject's package has
 * the facade for the rest.
 *
 * <p>All facades are thread-safe. Queries never wait for a write in progress, and each result is a consistent snapshot.
 * For example, the nodes, counts and leader in a {@link NamespaceDetail} all come from the same revision.
 */
public final class AdminFacade {
    private static final String BUILD = Build.current().toString();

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
                : granted.resolve(backend.tenants().teams());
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
        return stored.withoutDeleted(backend.tenants().teams());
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
        return backend.tenants()
                .teams()
                .find(team)
                .filter(found -> access.allowsInTeam(Role.VIEWER, found.id()))
                .map(found -> RoleBindings.inTeam(found, role));
    }

    /** Returns the teams that {@link #teamRoles} accepts, sorted by name. */
    public List<Team> teams() {
        return backend.tenants().teams().all().stream()
                .filter(team -> access.allowsInTeam(Role.VIEWER, team.id()))
                .toList();
    }

    /** @throws IllegalArgumentException if one of the teams does not exist; the message is meant for the user */
    public RoleBindings teamRoles(List<String> teams, Role role) {
        return teams.stream()
                .map(team -> teamRole(team, role)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "There is no team named '" + team + "'. Create the team first.")))
                .reduce(RoleBindings.NONE, RoleBindings::union);
    }

    /** Returns the components that check no permissions. Only facades may call this, which a test enforces. */
    public Backend backend() {
        return backend;
    }

    /**
     * Returns the state of the gateway itself, as opposed to that of a namespace. Gateway-wide issues may mention any
     * namespace, so they are omitted unless the user has access to all namespaces. Other users see only that one of
     * their own namespaces is damaged.
     */
    public GatewayView gateway() {
        return new GatewayView(
                BUILD,
                backend.tenants()
                        .enrollment()
                        .publicAddress()
                        .text(backend.nodePort().port()),
                backend.consoleAddress().get(),
                backend.startedAt(),
                Duration.between(backend.startedAt(), backend.clock().instant()),
                gatewayIssues());
    }

    private List<Issue> gatewayIssues() {
        return backend.alarms().all().stream()
                .filter(alarm -> access.canViewAll() || isDamageOfOwnNamespace(alarm))
                .filter(alarm -> alarm.subject()
                        .namespace()
                        .flatMap(backend.registry()::find)
                        .isEmpty())
                .map(alarm -> NamespaceIssues.of(
                        alarm,
                        alarm.subject().namespace().map(name -> name + ": ").orElse("gateway: ")))
                .toList();
    }

    private boolean isDamageOfOwnNamespace(Alarm alarm) {
        return alarm.subject().type() == AlarmType.NAMESPACE_DAMAGED
                && access.canView(alarm.subject().namespace().orElseThrow().value());
    }

    /**
     * Returns the registry ID, which is generated when the store is created, and replaced when the store is restored.
     * Two revisions can be compared only if they belong to the same registry ID.
     */
    public String registryId() {
        return backend.registry().id();
    }

    /**
     * Blocks until this gateway has every change that any gateway has committed so far.
     *
     * @return false if that takes more than a few seconds
     */
    public boolean catchUp() {
        return backend.registry().freshness().catchUp().join();
    }

    /** Returns the user's namespaces, ordered by name. */
    public List<NamespaceSummary> summaries() {
        return backend.registry().all().stream()
                .filter(namespace -> access.canView(namespace.name().value()))
                .map(this::summary)
                .toList();
    }

    /** Returns a namespace's summary, which omits the node list, or empty if the namespace does not exist. */
    public Optional<NamespaceSummary> summary(String name) {
        return find(name).map(this::summary);
    }

    /** Returns a namespace and its nodes, which are ordered by id. Returns empty if the namespace does not exist. */
    public Optional<NamespaceDetail> namespace(String name) {
        return find(name).map(this::detail);
    }

    /** Returns whether the user may view a namespace, and the gateway cannot read its data. */
    boolean isDamaged(String name) {
        return access.visible(name).filter(backend.registry()::isDamaged).isPresent();
    }

    /** Returns the record of a served namespace. */
    public Optional<NamespaceRecord> record(String name) {
        return backend.tenants().namespaces().find(name).filter(record -> access.canView(name) && record.isServed());
    }

    /** Returns the team that owns a namespace, or empty if it has none. */
    public Optional<Team> teamOf(String namespace) {
        return record(namespace)
                .map(NamespaceRecord::team)
                .flatMap(backend.tenants().teams()::findById);
    }

    /** Returns a managed namespace, or empty if the namespace does not exist or has an external CA. */
    public Optional<ManagedNamespace> managed(String name) {
        return access.canView(name) ? backend.managed().find(name) : Optional.empty();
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
                        .toList());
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
                backend.tenants().mutes().active(name),
                backend.tenants().mutes().isThrowaway(name),
                backend.tenants().mutes().hidesFaults(name, cluster),
                backend.issues().of(name, cluster));
    }

    private static LeaderView leader(NamespaceState state, Node node) {
        return new LeaderView(
                node.id().value(),
                node.details().host(),
                node.details().port(),
                state.leader().since());
    }

    private static Optional<LeaderConflict> conflict(LeaderRegister leader) {
        NodeId incumbent = leader.incumbent();
        return Optional.ofNullable(leader.conflict())
                .map(conflict -> new LeaderConflict(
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
