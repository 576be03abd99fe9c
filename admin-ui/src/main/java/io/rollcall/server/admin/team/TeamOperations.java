package io.rollcall.server.admin.team;

import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.team.Team;

/** The operations on teams, which the pages and the API share. */
public record TeamOperations(RoleHolders roleHolders) {
    public static final String ACTIVITY = "manage teams";

    /** Returns the team in the request's path. Responds with 404 if there is none that the user may see. */
    public static Team requested(Context ctx) {
        return new TeamFacade(Viewer.of(ctx).facade())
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
                (gateway, actor, _) -> new TeamFacade(gateway).create(actor, name, maxNamespaces, adopt));
    }

    public Operation<Done> configure(Team seen, int maxNamespaces) {
        return Operation.withoutResult(
                        AccountChange.CONFIGURE_TEAM.action(seen.name() + ": max-namespaces " + maxNamespaces + " (was "
                                + seen.maxNamespaces() + ")"),
                        Role.ADMINISTRATOR,
                        NamespaceName.GATEWAY,
                        (gateway, actor, _) -> new TeamFacade(gateway).setMaxNamespaces(actor, seen, maxNamespaces))
                .skippedIf(gateway -> gateway.teams().stream()
                        .filter(team -> team.id().equals(seen.id()) && team.maxNamespaces() == maxNamespaces)
                        .findAny()
                        .map(_ -> new Done()));
    }

    public Operation<Done> delete(Team seen) {
        return Operation.withoutResult(
                AccountChange.DELETE_TEAM.action(seen.name()),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, actor, _) -> new TeamFacade(gateway).delete(actor, seen, roleHolders));
    }
}
