package io.rollcall.server.admin.team;

import com.google.common.collect.Streams;
import io.rollcall.admin.TeamTypes.RoleHolder;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.admin.account.ApiTokens;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.RoleMapping;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.team.Team;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the accounts, API tokens and OIDC groups that have roles in a team.
 *
 * @param oidcRoles the rules in this gateway's setting {@code oidc-roles}, which grant roles to OIDC groups
 */
public record RoleHolders(Accounts accounts, ApiTokens tokens, List<RoleMapping> oidcRoles) {
    /**
     * Checks that no role would outlast the team, and then apply to a later team of the same name.
     *
     * @param exists tests whether a namespace exists
     */
    void requireNoneOutlasts(Team team, Predicate<String> exists) throws ChangeRefusedException {
        requireNoOidcRule(team);
        requireNoWaitingRole(team, exists);
    }

    /**
     * Refuses to delete a team that a rule in {@code oidc-roles} refers to. Rules identify teams and namespaces only by
     * name, so the rule would grant its role in any later team of the same name.
     */
    private void requireNoOidcRule(Team team) throws ChangeRefusedException {
        String groups = oidcGroups(team).map(RoleHolder::name).distinct().collect(Collectors.joining(", "));
        if (!groups.isEmpty()) {
            throw new ChangeRefusedException(
                    "team_in_use",
                    "oidc-roles gives these groups a role in the team " + team.name() + " or its namespaces: " + groups
                            + "; first remove those rules from every gateway's configuration, and restart the gateways");
        }
    }

    /**
     * Refuses to delete a team if an account or token has a role in a namespace that the team could create, but that
     * does not exist yet. The name of such a namespace starts with the team's name and a hyphen. A later team of the
     * same name could create that namespace, and the leftover role would then give access to it.
     */
    private void requireNoWaitingRole(Team team, Predicate<String> exists) throws ChangeRefusedException {
        String holders = of(team).filter(holder -> holder.namespace() != null && !exists.test(holder.namespace()))
                .map(holder -> holder.name() + " in " + holder.namespace())
                .collect(Collectors.joining(", "));
        if (!holders.isEmpty()) {
            throw new ChangeRefusedException(
                    "team_in_use",
                    "these accounts or API tokens have a role under a name of the team " + team.name() + ": " + holders
                            + "; first remove those roles, which would apply to the next team of that name");
        }
    }

    /**
     * Lists who has a role in a team, or in a namespace whose name is reserved for the team. A name is reserved if it
     * starts with the team's name and a hyphen. The list does not reveal roles in other teams or namespaces. Personal
     * tokens are omitted, because they have no roles beyond those of their owners.
     *
     * @return empty unless the viewer administers the team
     */
    public Optional<List<RoleHolder>> visibleTo(Viewer viewer, Team team) {
        if (!viewer.access().allowsInTeam(Role.ADMINISTRATOR, team.id())) {
            return Optional.empty();
        }
        return Optional.of(of(team).toList());
    }

    private Stream<RoleHolder> of(Team team) {
        return Streams.concat(
                accounts.all().stream().flatMap(user -> roles("account", user.name(), user.access(), team)),
                oidcGroups(team),
                tokens.all().stream()
                        .filter(token -> !token.owner().isPerson())
                        .flatMap(token -> roles("api_token", token.userName(), token.access(), team)));
    }

    private static Stream<RoleHolder> roles(String kind, String name, RoleBindings access, Team team) {
        return Stream.concat(
                access.roleInTeam(team.id()).map(role -> new RoleHolder(kind, name, role.label(), null)).stream(),
                access.namespaces().entrySet().stream()
                        .filter(role -> isReserved(role.getKey(), team))
                        .map(role -> new RoleHolder(kind, name, role.getValue().label(), role.getKey())));
    }

    private Stream<RoleHolder> oidcGroups(Team team) {
        return oidcRoles.stream()
                .filter(rule -> rule.team().equals(Optional.of(team.name()))
                        || rule.namespace()
                                .filter(name -> isReserved(name.value(), team))
                                .isPresent())
                .map(rule -> new RoleHolder(
                        "oidc_group",
                        rule.group(),
                        rule.role(),
                        rule.namespace().map(NamespaceName::value).orElse(null)));
    }

    private static boolean isReserved(String namespace, Team team) {
        return Team.prefixOf(namespace).equals(Optional.of(team.name()));
    }
}
