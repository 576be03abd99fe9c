package io.rollcall.server.admin.team;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.TeamTypes.RoleHolder;
import io.rollcall.server.admin.namespace.NamespaceOrder;
import io.rollcall.server.admin.namespace.NamespaceQuery;
import io.rollcall.server.admin.namespace.NamespacesModel;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.FormEdit;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.deletion.NamespaceDeletion;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.text.ActionWarnings;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Serves {@code /teams}, each team's page, and the forms that create, configure and delete a team. */
public record TeamPages(TeamOperations operations, ActionPage page) {
    private static final String MAXIMUM = "max_namespaces";
    private static final int MAX_CREATIONS = 10;

    /** @param refusal the error message for a refused submission, or empty */
    public record Form(String name, String maximum, boolean adopt, String csrf, String refusal) {}

    /**
     * A row in the list of teams.
     *
     * @param namespaces the number of the team's namespaces
     * @param health the health of each of the team's clusters, worst first
     */
    public record Row(Team team, int namespaces, Multiset<Health> health) {}

    public record ListModel(List<Row> rows, boolean mayManage, Form form) {}

    /** A namespace or an API token of a team, with its creator. */
    public record Creation(String kind, String name, String by, Instant at) {}

    /**
     * The model of a team's page.
     *
     * @param roles the accounts, API tokens and OIDC groups that have a role in the team; empty unless the user
     *     administers the team
     * @param deleted a namespace name that filters the page's list of deleted namespaces, or empty for no filter
     */
    public record Model(
            Team team,
            int namespaces,
            NamespacesModel clusters,
            Optional<List<RoleHolder>> roles,
            List<Creation> creations,
            List<NamespaceDeletion.Entry> deletions,
            String deleted,
            boolean mayManage,
            Form form) {
        /** See {@link FormEdit#shown}. */
        public String shown() {
            return FormEdit.shown(fieldsOf(team));
        }
    }

    public void register(RoutesConfig routes) {
        routes.get("/teams", ctx -> showList(ctx, ""));
        routes.post("/teams", this::create);
        routes.get("/teams/{team}", ctx -> show(ctx, ""));
        routes.post("/teams/{team}", this::configure);
        routes.get("/teams/{team}/delete", ctx -> page.show(ctx, deletionForm(managed(ctx))));
        routes.post("/teams/{team}/delete", ctx -> {
            Team team = managed(ctx);
            page.execute(ctx, deletionForm(team), operations.delete(team));
        });
    }

    private Team managed(Context ctx) {
        page.actions().requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        return TeamOperations.requested(ctx);
    }

    private void create(Context ctx) {
        page.actions().requireGatewayAdministrator(ctx, TeamOperations.ACTIVITY);
        String name = Parameters.formValue(ctx, "name");
        submit(
                ctx,
                name,
                maximum -> operations.create(Team.requireValidName(name), maximum, adopts(ctx)),
                this::showList);
    }

    private void configure(Context ctx) {
        Team team = managed(ctx);
        FormEdit edit = FormEdit.of(ctx, fieldsOf(team), Map.of(MAXIMUM, Parameters.formValue(ctx, MAXIMUM)));
        if (edit.conflict().isPresent()) {
            show(ctx.status(HttpStatus.CONFLICT), edit.conflict().get());
        } else if (edit.changes().isEmpty()) {
            ctx.redirect("/teams/" + team.name(), HttpStatus.SEE_OTHER);
        } else {
            submit(ctx, team.name(), maximum -> operations.configure(team, maximum), this::show);
        }
    }

    private static Map<String, String> fieldsOf(Team team) {
        return Map.of(MAXIMUM, Integer.toString(team.maxNamespaces()));
    }

    private void submit(
            Context ctx, String team, IntFunction<Operation<?>> operation, BiConsumer<Context, String> showRefusal) {
        try {
            int maximum = Objects.requireNonNullElse(Ints.tryParse(Parameters.formValue(ctx, MAXIMUM)), -1);
            checkArgument(maximum >= 0 && maximum <= Team.LIMIT, "the maximum must be from 0 to %s", Team.LIMIT);
            page.actions().perform(ctx, operation.apply(maximum), "");
            ctx.redirect("/teams/" + team, HttpStatus.SEE_OTHER);
        } catch (IllegalArgumentException e) {
            showRefusal.accept(
                    ctx.status(HttpStatus.UNPROCESSABLE_CONTENT), "Nothing was changed: " + e.getMessage() + ".");
        } catch (ChangeRefusedException e) {
            showRefusal.accept(ctx.status(HttpStatus.CONFLICT), String.valueOf(e.getMessage()));
        }
    }

    private void showList(Context ctx, String refusal) {
        AdminFacade facade = Viewer.of(ctx).facade();
        ListModel model = new ListModel(
                new TeamFacade(facade)
                        .all().stream().map(team -> row(facade, team)).toList(),
                Viewer.isGlobalAdministrator(ctx),
                form(ctx, Team.DEFAULT_MAX_NAMESPACES, refusal));
        page.pages().renderStatic(ctx, "Teams", "teams", "teams.jte", model);
    }

    private static Row row(AdminFacade facade, Team team) {
        return new Row(
                team,
                new TeamFacade(facade).namespaces(team).size(),
                clusters(facade, team).stream()
                        .map(NamespaceSummary::health)
                        .sorted()
                        .collect(ImmutableMultiset.toImmutableMultiset()));
    }

    private static List<NamespaceSummary> clusters(AdminFacade facade, Team team) {
        return new TeamFacade(facade)
                .namespaces(team).stream()
                        .flatMap(name -> facade.summary(name).stream())
                        .toList();
    }

    private void show(Context ctx, String refusal) {
        Team team = TeamOperations.requested(ctx);
        AdminFacade facade = Viewer.of(ctx).facade();
        TeamFacade teams = new TeamFacade(facade);
        NamespaceQuery query = NamespaceQuery.of(new Parameters(ctx), NamespaceOrder.SEVERITY);
        String deleted = new Parameters(ctx).text("deleted");
        Model model = new Model(
                team,
                teams.namespaces(team).size(),
                NamespacesModel.of("/teams/" + team.name(), query, clusters(facade, team), facade),
                operations.roleHolders().visibleTo(Viewer.of(ctx), team),
                latestCreations(Viewer.of(ctx), team),
                teams.deletions(team, deleted),
                deleted,
                Viewer.isGlobalAdministrator(ctx),
                form(ctx, team.maxNamespaces(), refusal));
        page.pages().renderStatic(ctx, "Team " + team.name(), "teams", "team.jte", model);
    }

    private List<Creation> latestCreations(Viewer viewer, Team team) {
        Stream<Creation> namespaces = new TeamFacade(viewer.facade())
                .namespaces(team).stream()
                        .flatMap(name -> viewer.facade().managed(name).stream())
                        .map(namespace -> new Creation(
                                "namespace",
                                namespace.name(),
                                namespace.issuance().creatorLabel(),
                                namespace.issuance().createdAt()));
        Stream<Creation> tokens = operations.roleHolders().tokens().all().stream()
                .filter(token ->
                        token.owner().isManagedBy(viewer) && !token.owner().isPerson())
                .filter(token -> token.access().roleInTeam(team.id()).isPresent())
                .map(token -> new Creation(
                        "API token", token.userName(), token.createdBy().label(), token.createdAt()));
        return Stream.concat(namespaces, tokens)
                .collect(Comparators.greatest(MAX_CREATIONS, Comparator.comparing(Creation::at)));
    }

    private static Form form(Context ctx, int maximum, String refusal) {
        return new Form(
                Parameters.formValue(ctx, "name"),
                refusal.isEmpty() ? Integer.toString(maximum) : Parameters.formValue(ctx, MAXIMUM),
                adopts(ctx),
                PageUser.of(ctx).orElseThrow().csrf(),
                refusal);
    }

    private static boolean adopts(Context ctx) {
        return "yes".equals(ctx.formParam("adopt"));
    }

    private static ActionForm deletionForm(Team team) {
        return new ActionForm(
                "Delete the team " + team.name() + "?", ActionWarnings.OF_DELETING_A_TEAM, "Delete team", "/teams");
    }
}
