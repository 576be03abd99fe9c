package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.enrollment.EnrollmentModel;
import io.rollcall.server.admin.page.ApiEquivalent;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.page.EnrollmentLinks;
import io.rollcall.server.admin.page.FormVersion;
import io.rollcall.server.admin.page.NamespaceTabs;
import io.rollcall.server.admin.page.PageUser;
import io.rollcall.server.admin.page.Pages;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.page.Part;
import io.rollcall.server.admin.page.View;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.NamespaceRecord;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Serves a namespace's Settings tab, whose form has one field for each timeout, policy and quota. */
public record NamespaceSettingsPage(Pages pages, AuditedActions actions, Clock clock) {
    private static final String PATH = "/namespaces/{name}/settings";

    /**
     * @param values the text of each field, by its name
     * @param howToChangeImported the advice that replaces the form's help if the configuration defines the namespace
     * @param refusal the error message for a refused submission, or empty
     */
    public record Model(
            NamespaceRecord namespace,
            Map<String, String> values,
            Settings defaults,
            List<QuotaReport> quotas,
            RoleBindings access,
            String howToChangeImported,
            String csrf,
            String refusal) {
        public boolean isImported() {
            return namespace.source() == NamespaceRecord.Source.FILE;
        }

        public boolean mayChange(Setting<?> setting) {
            return !isImported()
                    && access.allows(Role.ADMINISTRATOR, setting.isQuota() ? NamespaceName.GATEWAY : namespace.name());
        }
    }

    /** The model of the cards beside the form. Unlike the form, they are refreshed while the page is open. */
    public record Cards(NamespaceSummary summary, Optional<EnrollmentModel> enrollment, boolean mayReset) {}

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> show(ctx, ""));
        routes.post(PATH, this::submit);
    }

    /**
     * Returns a value that changes with the namespace's settings. The form submits this value, and is refused if
     * somebody else has changed the settings since it was loaded.
     */
    public static String version(NamespaceRecord namespace) {
        return namespace.id() + "-"
                + Integer.toHexString(namespace.settings().toString().hashCode());
    }

    private void submit(Context ctx) {
        NamespaceRecord namespace = Viewer.of(ctx).record(ctx.pathParam("name"));
        FormVersion.requireCurrent(ctx, version(namespace));
        try {
            NamespaceSettings changes = submitted(ctx, namespace.settings().values());
            actions.perform(ctx, EnrollmentOperations.configureNamespace(Viewer.of(ctx), namespace, changes, null), "");
            ctx.redirect(EnrollmentLinks.settings(namespace.name()) + "#saved", HttpStatus.SEE_OTHER);
        } catch (IllegalArgumentException e) {
            show(ctx.status(HttpStatus.UNPROCESSABLE_CONTENT), "Nothing was changed: " + e.getMessage() + ".");
        } catch (ChangeRefusedException e) {
            show(ctx.status(HttpStatus.CONFLICT), String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the settings that the user has changed in the submitted form. If the user has cleared a field, that
     * setting is reset to its default.
     */
    static NamespaceSettings submitted(Context ctx, Map<String, String> current) {
        NamespaceSettings changes = NamespaceSettings.NONE;
        for (Setting<?> setting : Setting.ofNamespaces()) {
            String text = value(ctx, setting, current);
            try {
                if (!text.equals(current.getOrDefault(setting.name(), ""))) {
                    changes = changes.with(setting, text.isEmpty() ? NamespaceSettings.DEFAULT : text);
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(setting + ": '" + text + "' (" + e.getMessage() + ")", e);
            }
        }
        return changes;
    }

    private static String value(Context ctx, Setting<?> setting, Map<String, String> current) {
        return ctx.formParam(setting.field()) == null
                ? current.getOrDefault(setting.name(), "")
                : Parameters.formValue(ctx, setting.field());
    }

    private void show(Context ctx, String refusal) {
        Viewer viewer = Viewer.of(ctx);
        NamespaceRecord namespace = viewer.record(ctx.pathParam("name"));
        Map<String, String> values = Setting.ofNamespaces().stream()
                .collect(Collectors.toMap(
                        Setting::field,
                        setting -> value(ctx, setting, namespace.settings().values())));
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        Settings defaults = viewer.facade().enrollment().defaultsFor(namespace);
        String howToChange = viewer.facade().enrollment().howToChangeImported();
        List<QuotaReport> quotas = viewer.facade().reports().quotas(namespace.name());
        Model form = new Model(namespace, values, defaults, quotas, viewer.access(), howToChange, csrf, refusal);
        pages.renderLive(ctx, () -> view(viewer, namespace.name()), "namespace/settings.jte", form);
    }

    private View view(Viewer viewer, String name) {
        NamespaceDetail detail = viewer.namespace(name);
        AdminFacade facade = viewer.facade();
        Optional<EnrollmentModel> enrollment = facade.enrollment()
                .namespace(name)
                .map(managed -> new EnrollmentModel(
                        managed,
                        facade.rows(detail),
                        viewer.access(),
                        facade.enrollment().mayManage(name),
                        clock.instant()));
        Cards cards = new Cards(detail.summary(), enrollment, viewer.access().allows(Role.OPERATOR, name));
        ApiEquivalent api = new ApiEquivalent("/api/v1/namespaces/" + name, "rollcall namespace show " + name);
        return NamespaceTabs.view(
                viewer, detail.summary(), "Settings", api, new Part("settings-cards", "namespace/cards.jte", cards));
    }
}
