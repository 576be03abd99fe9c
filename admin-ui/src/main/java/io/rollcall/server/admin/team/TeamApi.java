package io.rollcall.server.admin.team;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.team.Team;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves the routes under {@code /api/v1/teams}. */
public record TeamApi(TeamOperations operations, AuditedActions actions) {
    private static final String MAXIMUM = "max_namespaces";

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/teams", TeamApi::list);
        routes.post("/api/v1/teams", this::create);
        routes.get("/api/v1/teams/{team}", this::show);
        routes.patch("/api/v1/teams/{team}", this::configure);
        routes.delete("/api/v1/teams/{team}", this::delete);
    }

    private static void list(Context ctx) {
        List<Team> teams = Viewer.of(ctx).facade().teams().all();
        ctx.json(Map.of("teams", teams.stream().map(team -> json(ctx, team)).toList()));
    }

    private void show(Context ctx) {
        Team team = TeamOperations.requested(ctx);
        TeamFacade teams = Viewer.of(ctx).facade().teams();
        ctx.json(json(ctx, team)
                .put("usage", teams.usage(team))
                .put("roles", operations.roleHolders().visibleTo(Viewer.of(ctx), team))
                .put("deletions", teams.deletions(team, new Parameters(ctx).text("deleted"))));
    }

    private void create(Context ctx) throws ChangeRefusedException {
        actions.requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        JsonBody body = JsonBody.of(ctx, "name", MAXIMUM, "adopt");
        String name = body.parsed("name", Team::requireValidName).orElseThrow(() -> body.missing("name"));
        Optional<Integer> maximum = maximum(body);
        Operation<Team> creation =
                operations.create(name, maximum.orElse(Team.DEFAULT_MAX_NAMESPACES), body.flag("adopt"));
        Optional<Team> same = Viewer.of(ctx)
                .facade()
                .teams()
                .find(name)
                .filter(team -> maximum.orElse(team.maxNamespaces()) == team.maxNamespaces());
        Team team = same.isPresent() ? same.get() : actions.perform(ctx, creation, "");
        ctx.status(same.isPresent() ? HttpStatus.OK : HttpStatus.CREATED)
                .json(json(ctx, team).put("changed", same.isEmpty()));
    }

    private void configure(Context ctx) throws ChangeRefusedException {
        actions.requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        JsonBody body = JsonBody.of(ctx, MAXIMUM);
        int maximum = maximum(body).orElseThrow(() -> body.missing(MAXIMUM));
        actions.perform(ctx, operations.configure(TeamOperations.requested(ctx), maximum), "");
        ctx.json(json(ctx, TeamOperations.requested(ctx)));
    }

    private void delete(Context ctx) throws ChangeRefusedException {
        actions.requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        JsonBody.requireEmpty(ctx);
        actions.perform(ctx, operations.delete(TeamOperations.requested(ctx)), "");
        ctx.status(HttpStatus.NO_CONTENT);
    }

    private static Optional<Integer> maximum(JsonBody body) {
        return body.number(MAXIMUM, 0, Team.LIMIT).map(Long::intValue);
    }

    private static JsonObject json(Context ctx, Team team) {
        return new JsonObject()
                .put("name", team.name())
                .put("id", team.id())
                .put(MAXIMUM, team.maxNamespaces())
                .put("namespaces", Viewer.of(ctx).facade().teams().namespaces(team));
    }
}
