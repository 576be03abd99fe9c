package io.rollcall.server.admin.actions;

import com.google.common.collect.Streams;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.accounts.Accounts;
import io.rollcall.server.admin.accounts.ApiTokens;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Operation.Done;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.RoleMapping;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.Team;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the administrative operations on teams, and lists the accounts, API tokens and OIDC groups that have roles
 * in a team.
 *
 * @param oidcRoles the rules in this gateway's setting {@code oidc-roles}, which grant roles to OIDC groups
 */
public record TeamOperations(Accounts accounts, ApiTokens tokens, List<RoleMapping> oidcRoles) {
    public static final String ACTIVITY = "manage teams";

    /**
     * An account, API token or OIDC group that has a role in a team, or in one of the team's namespaces.
     *
     * @param kind {@code account}, {@code api_token} or {@code oidc_group}
     * @param namespace null for a role in the whole team
     */
    public record RoleHolder(
            String kind, String name, String role, @Nullable String namespace) {}

    /** Returns the team in the request's path. Responds with 404 if there is none that the user may see. */
    public static Team requested(Context ctx) {
        return Viewer.of(ctx)
                .facade()
                .teams()
                .find(ctx.pathParam("team"))
                .orElseThrow(
                        () -> new NotFoundResponse("Team not found. It does not exist, or you have no role in it."));
    }

    public Operation<Team> create(String name, int maxNamespaces, boolean adopt) {
        return new Operation<>(
                AccountChange.CREATE_TEAM.action(
                        name + ": max-namespaces " + maxNamespaces + (adopt ? ", adopting " + name + "-*" : "")),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, actor, reason) -> gateway.teams().create(actor, name, maxNamespaces, adopt));
    }

    public Operation<Done> configure(Team seen, int maxNamespaces) {
        return Operation.withoutResult(
                AccountChange.CONFIGURE_TEAM.action(
                        seen.name() + ": max-namespaces " + maxNamespaces + " (was " + seen.maxNamespaces() + ")"),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, actor, reason) -> gateway.teams().setMaxNamespaces(actor, seen, maxNamespaces));
    }

    public Operation<Done> delete(Team seen) {
        return Operation.withoutResult(
                AccountChange.DELETE_TEAM.action(seen.name()),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, actor, reason) -> {
                    requireNoOidcRule(seen);
                    requireNoWaitingRole(seen, gateway.enrollment());
                    gateway.teams().delete(actor, seen);
                });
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
    private void requireNoWaitingRole(Team team, EnrollmentFacade namespaces) throws ChangeRefusedException {
        String holders = roleHolders(team)
                .filter(holder -> holder.namespace() != null
                        && namespaces.record(holder.namespace()).isEmpty())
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
    public Optional<List<RoleHolder>> roleHolders(Viewer viewer, Team team) {
        if (!viewer.access().allowsInTeam(Role.ADMINISTRATOR, team.id())) {
            return Optional.empty();
        }
        return Optional.of(roleHolders(team).toList());
    }

    private Stream<RoleHolder> roleHolders(Team team) {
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
