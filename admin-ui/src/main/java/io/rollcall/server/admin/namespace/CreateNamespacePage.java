package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKey.Setter;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Mode;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Serves the form that creates a managed namespace. */
public record CreateNamespacePage(Pages pages, AuditedActions actions) {
    /** The path cannot be {@code /namespaces/create}, because that is the page of a namespace named "create". */
    private static final String PATH = "/create-namespace";

    /**
     * @param teams the teams in which the user may create namespaces; empty for an administrator of all namespaces
     * @param obstacle the reason why the user cannot submit the form, or empty if there is none
     */
    public record Model(
            String name, List<String> teams, NamespaceForm form, String csrf, String obstacle, boolean isCentral) {
        public String nameHint() {
            return "Lowercase letters, digits and hyphens, "
                    + (teams.isEmpty() ? "such as orders-raft" : "starting with " + String.join("- or ", teams) + "-");
        }
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> show(ctx, suggestedPrefix(ctx), ""));
        routes.post(PATH, this::submit);
    }

    private void submit(Context ctx) {
        String name = Parameters.formValue(ctx, "name");
        try {
            create(
                    ctx,
                    actions,
                    () -> NamespaceDocument.parse(name, NamespaceForm.toJson(NamespaceForm.submitted(ctx)), Map.of()),
                    refusal -> show(ctx, name, refusal));
        } catch (ForbiddenResponse e) {
            if (!Viewer.of(ctx).access().canCreateNamespaces()) {
                throw e;
            }
            // The user administers only a team, and is not permitted to create this namespace. Show the form again
            // instead of an error page, because the user can correct the input, for example by adding the team's prefix
            // to the name.
            show(ctx.status(HttpStatus.FORBIDDEN), name, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Creates a namespace of either kind, and redirects to its first step.
     *
     * @param showRefusal renders the form again with an error message
     */
    static void create(
            Context ctx, AuditedActions actions, Supplier<NamespaceDocument> document, Consumer<String> showRefusal) {
        String name = Parameters.formValue(ctx, "name");
        AdminFacade facade = Viewer.of(ctx).facade();
        // The API accepts a repeated creation with the same settings. Here, the user would take the namespace for a new
        // one.
        if (facade.access().canCreateNamespaces() && facade.record(name).isPresent()) {
            ctx.status(HttpStatus.CONFLICT);
            showRefusal.accept("Nothing was changed: the namespace " + name + " already exists.");
            return;
        }
        NamespaceForm.submit(ctx, actions, () -> new NamespaceFacade(facade).change(document.get(), Mode.CREATE))
                .ifPresentOrElse(
                        showRefusal,
                        () -> ctx.redirect(
                                "/connect" + new QueryString().with("namespace", name), HttpStatus.SEE_OTHER));
    }

    /** Returns the fields for the settings of a new namespace. */
    static NamespaceForm form(Context ctx, NamespaceKind kind, String refusal) {
        NamespaceFacade namespaces = new NamespaceFacade(Viewer.of(ctx).facade());
        return new NamespaceForm(
                NamespaceKey.settingsOf(kind).stream()
                        .filter(key -> Viewer.isGlobalAdministrator(ctx) || key.isSettableBy(Setter.TEAM))
                        .toList(),
                _ -> true,
                NamespaceForm.toJson(NamespaceForm.submitted(ctx)),
                namespaces.defaults(kind),
                namespaces.derivedTimeouts(kind),
                List.of(),
                refusal);
    }

    private static String suggestedPrefix(Context ctx) {
        List<String> own = Viewer.of(ctx).access().teamsWith(Role.ADMINISTRATOR);
        String team = new Parameters(ctx).text("team");
        if (team.isEmpty()) {
            return own.size() == 1 ? own.getFirst() + "-" : "";
        }
        return team + "-";
    }

    private void show(Context ctx, String name, String refusal) {
        Viewer viewer = Viewer.of(ctx);
        boolean isCentral = Viewer.isGlobalAdministrator(ctx);
        NamespaceForm form = form(ctx, NamespaceKind.MANAGED, refusal);
        List<String> teams = isCentral ? List.of() : viewer.access().teamsWith(Role.ADMINISTRATOR);
        Model model =
                new Model(name, teams, form, PageUser.of(ctx).orElseThrow().csrf(), obstacle(viewer), isCentral);
        pages.renderStatic(ctx, "Create a namespace", "namespaces", "namespace/create.jte", model);
    }

    private static String obstacle(Viewer viewer) {
        if (!viewer.access().canCreateNamespaces()) {
            return "Only an administrator of all namespaces can create namespaces. A team's administrators can do so for their team.";
        }
        return new NamespaceFacade(viewer.facade()).canIssueCredentials()
                ? ""
                : "This gateway has no master key, so it cannot issue credentials. Set master-key-file and restart the"
                        + " gateway, or create a namespace with your own CA.";
    }
}
