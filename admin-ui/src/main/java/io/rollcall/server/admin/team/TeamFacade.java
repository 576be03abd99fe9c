package io.rollcall.server.admin.team;

import com.google.common.collect.Comparators;
import io.rollcall.admin.TeamTypes.TeamUsage;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.deletion.NamespaceDeletion;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.server.tenant.team.Teams;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@link AdminFacade} for teams. A team in which the user has no role appears not to exist. The queries
 * never block, and the changes require an administrator of all namespaces.
 */
public final class TeamFacade {
    private static final int MAX_LISTED_DELETIONS = 50;

    private final Backend backend;
    private final RoleBindings access;

    public TeamFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /** Returns the user's teams, ordered by name. */
    public List<Team> all() {
        return teams().all().stream().filter(this::isVisible).toList();
    }

    public Optional<Team> find(String name) {
        return teams().find(name).filter(this::isVisible);
    }

    /** Returns the sorted names of a team's namespaces. */
    public List<String> namespaces(Team team) {
        return isVisible(team) ? teams().namespacesOf(team.id()) : List.of();
    }

    /**
     * Returns the quota usage of each of the team's namespaces. Namespaces that the gateway does not serve are omitted.
     */
    public List<TeamUsage> usage(Team team) {
        return namespaces(team).stream()
                .flatMap(name -> backend.registry().find(new NamespaceName(name)).stream())
                .map(this::usageOf)
                .toList();
    }

    private TeamUsage usageOf(NamespaceRegistry namespace) {
        Settings limits = backend.quotaUsage().quotas().effective(namespace.name());
        return new TeamUsage(
                namespace.name().value(),
                ClusterHealth.of(backend.registry(), namespace).health().label(),
                namespace.state().liveCount(),
                limits.get(Setting.QUOTA_NODES),
                backend.quotaUsage().connections().applyAsInt(namespace.name()),
                limits.get(Setting.QUOTA_CONNECTIONS));
    }

    /**
     * Returns the latest deletions of the team's namespaces, newest first.
     *
     * @param namespace the name of the namespace whose deletions to list, or empty to list those of all namespaces
     */
    public List<NamespaceDeletion.Entry> deletions(Team team, String namespace) {
        return backend.deleter()
                .deletedFrom(team)
                .filter(entry -> isVisible(team) && (namespace.isEmpty() || namespace.equals(entry.namespace())))
                .collect(Comparators.greatest(MAX_LISTED_DELETIONS, Comparator.comparing(NamespaceDeletion.Entry::at)));
    }

    /** See {@link Teams#create}. */
    public Team create(Actor actor, String name, int maxNamespaces, boolean adopt)
            throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);

        Team team = teams().create(actor.administrator(), name, maxNamespaces, adopt);
        backend.tenants().updater().applyChanges();
        return team;
    }

    /** See {@link Teams#setMaxNamespaces}. */
    public void setMaxNamespaces(Actor actor, Team seen, int maxNamespaces) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        teams().setMaxNamespaces(actor.administrator(), seen, maxNamespaces);
    }

    /** @throws ChangeRefusedException if the team has a namespace, or a role would outlast it */
    public void delete(Actor actor, Team seen, RoleHolders holders) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        holders.requireNoneOutlasts(
                seen,
                name -> backend.tenants()
                        .namespaces()
                        .find(name)
                        .filter(NamespaceRecord::isServed)
                        .isPresent());
        teams().delete(actor.administrator(), seen);
    }

    private boolean isVisible(Team team) {
        return access.allowsInTeam(Role.VIEWER, team.id());
    }

    private Teams teams() {
        return backend.tenants().teams();
    }
}
