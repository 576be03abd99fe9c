package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.page.EnrollmentLinks;
import io.rollcall.server.admin.page.FormVersion;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.PageUser;
import io.rollcall.server.admin.page.Pages;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.page.QueryString;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NamespaceRecord;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Serves the form that creates a managed namespace, and the same form for the settings of an existing one. */
public record ManagedNamespacePage(Pages pages, AuditedActions actions) {
    /**
     * The path of the form that creates a namespace. It cannot be {@code /namespaces/create}, because that is the page
     * of a namespace named "create".
     */
    private static final String CREATE = "/create-namespace";

    private static final String CONFIGURE = "/namespaces/{name}/configure";

    public void register(RoutesConfig routes) {
        routes.get(CREATE, ctx -> {
            String policy = Viewer.of(ctx).facade().enrollment().defaults().get(Setting.BOOTSTRAP_POLICY);
            show(ctx, suggestedPrefix(ctx), SettingsFields.of(IssuanceRules.DEFAULT, policy), "", "");
        });
        routes.post(CREATE, ctx -> {
            String name = Parameters.formValue(ctx, "name");
            submit(
                    ctx,
                    name,
                    "",
                    settings -> EnrollmentOperations.createNamespace(
                            Viewer.of(ctx), name, settings, NamespaceSettingsPage.submitted(ctx, Map.of()), null),
                    "/connect" + new QueryString().with("namespace", name));
        });
        routes.get(CONFIGURE, ctx -> {
            ManagedNamespace namespace = Viewer.of(ctx).managedNamespace(ctx.pathParam("name"));
            show(ctx, namespace.name(), SettingsFields.of(namespace.settings(), ""), version(namespace), "");
        });
        routes.post(CONFIGURE, this::configure);
    }

    private void configure(Context ctx) {
        NamespaceRecord record = Viewer.of(ctx).record(ctx.pathParam("name"));
        ManagedNamespace namespace = Viewer.of(ctx).managedNamespace(ctx.pathParam("name"));
        FormVersion.requireCurrent(ctx, version(namespace));
        submit(
                ctx,
                namespace.name(),
                version(namespace),
                settings -> EnrollmentOperations.configureNamespace(
                        Viewer.of(ctx), record, NamespaceSettings.NONE, withHiddenRule(ctx, settings, namespace)),
                EnrollmentLinks.settings(namespace.name()));
    }

    private static String suggestedPrefix(Context ctx) {
        List<String> own = Viewer.of(ctx).access().teamsWith(Role.ADMINISTRATOR);
        String team = new Parameters(ctx).text("team");
        if (team.isEmpty()) {
            return own.size() == 1 ? own.get(0) + "-" : "";
        }
        return team + "-";
    }

    /**
     * Copies the namespace's existing Kubernetes rule into the settings that a team's administrator has submitted. That
     * user's form has no fields for the rule, so saving the form would otherwise remove it.
     */
    private static IssuanceRules withHiddenRule(Context ctx, IssuanceRules submitted, ManagedNamespace namespace) {
        return Viewer.isGlobalAdministrator(ctx) || submitted.kubernetes() != null
                ? submitted
                : new IssuanceRules(
                        submitted.explicitLifetime(),
                        submitted.certificateOnlyDiscovery(),
                        namespace.settings().kubernetes());
    }

    private static String version(ManagedNamespace namespace) {
        return namespace.id() + "-"
                + Integer.toHexString(namespace.settings().toString().hashCode());
    }

    private void submit(
            Context ctx,
            String name,
            String version,
            Function<IssuanceRules, Operation<?>> operation,
            String nextPage) {
        SettingsFields fields = SettingsFields.submitted(ctx);
        Operation<?> requested;
        try {
            requested = operation.apply(fields.parse());
        } catch (IllegalArgumentException e) {
            show(
                    ctx.status(HttpStatus.UNPROCESSABLE_CONTENT),
                    name,
                    fields,
                    version,
                    "Nothing was changed: " + e.getMessage() + ".");
            return;
        }
        try {
            actions.perform(ctx, requested, "");
            ctx.redirect(nextPage, HttpStatus.SEE_OTHER);
        } catch (ChangeRefusedException e) {
            show(ctx.status(HttpStatus.CONFLICT), name, fields, version, String.valueOf(e.getMessage()));
        } catch (ForbiddenResponse e) {
            if (!version.isEmpty() || !Viewer.of(ctx).access().canCreateNamespaces()) {
                throw e;
            }
            // The user administers only a team, and is not permitted to create this namespace. Show the form again
            // instead of an error page, because the user can correct the input, for example by adding the team's prefix
            // to the name.
            show(ctx.status(HttpStatus.FORBIDDEN), name, fields, version, String.valueOf(e.getMessage()));
        }
    }

    private void show(Context ctx, String name, SettingsFields fields, String version, String refusal) {
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        List<String> teams = Viewer.isGlobalAdministrator(ctx)
                ? List.of()
                : Viewer.of(ctx).access().teamsWith(Role.ADMINISTRATOR);
        SettingsModel model = new SettingsModel(
                name, teams, fields, version, csrf, obstacle(Viewer.of(ctx), name, version.isEmpty()), refusal);
        pages.renderStatic(
                ctx,
                model.isNew() ? "Create a namespace" : "Configure " + name,
                "namespaces",
                "namespace-settings.jte",
                model);
    }

    private static String obstacle(Viewer viewer, String name, boolean isNew) {
        if (isNew
                ? !viewer.access().canCreateNamespaces()
                : !viewer.facade().enrollment().mayManage(name)) {
            return "Only an administrator of all namespaces can create and configure namespaces."
                    + " A team's administrators can do so for their team.";
        }
        return isNew && !viewer.facade().enrollment().isEnabled()
                ? "This gateway has no master key, so it cannot issue credentials. Set master-key-file and restart the"
                        + " gateway, or add a namespace with your own CA to the configuration file."
                : "";
    }
}
