package io.rollcall.server.admin.team;

import com.google.common.collect.Lists;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.TeamTypes;
import io.rollcall.admin.TeamTypes.DeletedNamespace;
import io.rollcall.admin.TeamTypes.NewTeam;
import io.rollcall.admin.TeamTypes.TeamDetails;
import io.rollcall.admin.TeamTypes.TeamList;
import io.rollcall.admin.TeamTypes.TeamSettings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.team.Team;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Serves the routes under {@code /api/v1/teams}. */
public record TeamApi(TeamOperations operations, AuditedActions actions) {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/teams", TeamApi::list);
        routes.post("/api/v1/teams", this::create);
        routes.get("/api/v1/teams/{team}", this::show);
        routes.patch("/api/v1/teams/{team}", this::configure);
        routes.delete("/api/v1/teams/{team}", this::delete);
    }

    private static void list(Context ctx) {
        List<Team> teams = new TeamFacade(Viewer.of(ctx).facade()).all();
        ctx.json(new TeamList(Lists.transform(teams, team -> json(ctx, team, null))));
    }

    private void show(Context ctx) {
        Team team = TeamOperations.requested(ctx);
        TeamFacade teams = new TeamFacade(Viewer.of(ctx).facade());
        ctx.json(new TeamDetails(
                json(ctx, team, null),
                teams.usage(team),
                operations.roleHolders().visibleTo(Viewer.of(ctx), team).orElse(null),
                Lists.transform(
                        teams.deletions(team, new Parameters(ctx).text("deleted")),
                        it -> new DeletedNamespace(
                                it.namespace(), it.by(), it.tokenCreator(), it.displayName(), it.at()))));
    }

    private void create(Context ctx) throws ChangeRefusedException {
        actions.requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        NewTeam request = JsonBody.of(ctx, NewTeam.class);
        String name = JsonBody.validated("name", () -> Team.requireValidName(request.name()));
        Optional<Integer> maximum = Optional.ofNullable(request.maxNamespaces());
        Operation<Team> creation =
                operations.create(name, maximum.orElse(Team.DEFAULT_MAX_NAMESPACES), request.adopt());
        Optional<Team> same = new TeamFacade(Viewer.of(ctx).facade())
                .find(name)
                .filter(team -> maximum.orElse(team.maxNamespaces()) == team.maxNamespaces());
        Team team = same.isPresent() ? same.get() : actions.perform(ctx, creation, "");
        ctx.status(same.isPresent() ? HttpStatus.OK : HttpStatus.CREATED).json(json(ctx, team, same.isEmpty()));
    }

    private void configure(Context ctx) throws ChangeRefusedException {
        actions.requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        int maximum = JsonBody.of(ctx, TeamSettings.class).maxNamespaces();
        actions.perform(ctx, operations.configure(TeamOperations.requested(ctx), maximum), "");
        ctx.json(json(ctx, TeamOperations.requested(ctx), null));
    }

    private void delete(Context ctx) throws ChangeRefusedException {
        actions.requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        JsonBody.requireEmpty(ctx);
        actions.perform(ctx, operations.delete(TeamOperations.requested(ctx)), "");
        ctx.status(HttpStatus.NO_CONTENT);
    }

    private static TeamTypes.Team json(Context ctx, Team team, @Nullable Boolean isChanged) {
        List<String> namespaces = new TeamFacade(Viewer.of(ctx).facade()).namespaces(team);
        return new TeamTypes.Team(team.name(), team.id(), team.maxNamespaces(), namespaces, isChanged);
    }
}
