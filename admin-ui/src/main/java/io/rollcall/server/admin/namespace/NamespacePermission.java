package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.Delegation;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKey.Setter;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.server.tenant.team.Teams;
import java.util.Optional;

/** The decision on whether a user may make one change to a namespace, either through a role or on behalf of a team. */
final class NamespacePermission {
    private final RoleBindings access;
    private final String scope;
    private final Delegation delegation;
    private final Teams teams;

    /** @param scope the namespace in which the administrator role suffices, or {@link NamespaceName#GATEWAY} */
    NamespacePermission(RoleBindings access, String scope, Delegation delegation, Teams teams) {
        this.access = access;
        this.scope = scope;
        this.delegation = delegation;
        this.teams = teams;
    }

    boolean isGranted() {
        return access.allows(Role.ADMINISTRATOR, scope) || delegation.team() != null;
    }

    /** Returns an operation that requires this permission. */
    <T> Operation<T> operation(UserAction action, Operation.Effect<T> effect) {
        return new Operation<>(action, Role.ADMINISTRATOR, scope, delegation, effect);
    }

    /**
     * Returns the identity under which to write the change.
     *
     * <p>If the user acts for a team, that identity makes each write conditional on the team still existing. This
     * gateway's cache may be outdated, and the team may have been deleted and replaced by a new team with the same
     * name. Without the condition, the old team's administrator could change the new team's namespaces.
     *
     * @throws ChangeRefusedException if the permission is not granted
     */
    Administrator authorize(Actor actor) throws ChangeRefusedException {
        Optional<Team> team = actingTeam();
        if (team.isEmpty()) {
            access.require(Role.ADMINISTRATOR, scope);
            return actor.administrator();
        }
        return actor.administrator().requiring(teams.condition(team.get()));
    }

    /** Returns whether a team's permission also holds for the namespace as it is stored now. */
    boolean covers(NamespaceRecord latest) {
        return actingTeam()
                .map(team -> team.id().equals(latest.team()) && latest.kind() == NamespaceKind.MANAGED)
                .orElse(true);
    }

    /** Returns whether a permission to apply a document also covers this key. */
    boolean maySet(NamespaceKey<?> key) {
        return access.allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY)
                || key.isSettableBy(delegation.team() == null ? Setter.NAMESPACE : Setter.TEAM);
    }

    private Optional<Team> actingTeam() {
        return Optional.ofNullable(delegation.team()).filter(_ -> !access.allows(Role.ADMINISTRATOR, scope));
    }
}
