package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.node.NodeFacade;
import io.rollcall.server.admin.trust.TrustFacade;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.TrustReport;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.admin.web.FormEdit;
import io.rollcall.server.admin.web.NamespaceTabs;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.text.Durations;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** Serves a namespace's Settings tab, whose form has one field for each setting. */
public record NamespaceSettingsPage(Pages pages, AuditedActions actions, Clock clock) {
    private static final String PATH = "/namespaces/{name}/settings";

    /**
     * @param shown see {@link FormEdit#shown}
     * @param obstacle explains why nobody can use the form, or is empty
     * @param delay explains that running nodes still have a longer timeout than the saved one (T1), or is empty
     * @param diskWarning names the members with disks, to which {@code when-empty} does not apply, or is empty
     */
    public record Model(
            NamespaceForm form, String shown, String csrf, String obstacle, String delay, String diskWarning) {}

    /**
     * The model of the cards beside the form. Unlike the form, they are refreshed while the page is open.
     *
     * @param enrollment present for a managed namespace
     * @param trust present for a namespace with an external CA
     */
    public record Cards(
            NamespaceSummary summary,
            Optional<AuthoritiesModel> enrollment,
            Optional<TrustReport> trust,
            boolean mayChangeTrust,
            boolean mayReset,
            boolean mayDelete,
            Instant now) {

        public boolean mayClearLeader() {
            return mayReset && !NamespaceOperations.hasNothingToClear(summary);
        }
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> show(ctx, ""));
        routes.post(PATH, this::submit);
    }

    private static FormEdit edit(Context ctx, NamespaceRecord namespace) {
        return FormEdit.of(ctx, NamespaceForm.fieldsOf(namespace.settings()), NamespaceForm.submitted(ctx));
    }

    private void submit(Context ctx) {
        NamespaceRecord namespace = Viewer.of(ctx).record(ctx.pathParam("name"));
        FormEdit edit = edit(ctx, namespace);
        if (edit.conflict().isPresent()) {
            show(ctx.status(HttpStatus.CONFLICT), edit.conflict().get());
            return;
        }
        NamespaceFacade namespaces = new NamespaceFacade(Viewer.of(ctx).facade());
        NamespaceForm.submit(
                        ctx,
                        actions,
                        () -> namespaces.update(
                                namespace, NamespaceForm.changes(namespace.name(), namespace.settings(), edit)))
                .ifPresentOrElse(
                        refusal -> show(ctx, refusal),
                        () -> ctx.redirect(
                                EnrollmentLinks.settings(namespace.name()) + "#saved", HttpStatus.SEE_OTHER));
    }

    private void show(Context ctx, String refusal) {
        Viewer viewer = Viewer.of(ctx);
        NamespaceFacade namespaces = new NamespaceFacade(viewer.facade());
        NamespaceRecord namespace = viewer.record(ctx.pathParam("name"));
        boolean isImported = namespace.source() == NamespaceRecord.Source.FILE;
        Map<String, String> stored = NamespaceForm.fieldsOf(namespace.settings());
        NamespaceForm form = new NamespaceForm(
                NamespaceKey.settingsOf(namespace.kind()).stream()
                        .filter(key ->
                                !key.isFixed() || namespace.settings().keys().contains(key))
                        .toList(),
                key -> !isImported && !key.isFixed() && namespaces.maySet(namespace, key),
                NamespaceForm.valuesToShow(ctx, namespace.settings(), edit(ctx, namespace)),
                namespaces.defaults(namespace.kind()),
                namespaces.derivedTimeouts(namespace.kind()),
                namespaces.quotas(namespace.name()),
                refusal);
        String obstacle = isImported
                ? "The gateway's configuration file defines this namespace. To change a setting, "
                        + namespaces.howToChangeImported() + "."
                : "";
        Model model = new Model(
                form,
                FormEdit.shown(stored),
                PageUser.of(ctx).orElseThrow().csrf(),
                obstacle,
                delay(viewer, namespace),
                new NamespaceFacade(viewer.facade())
                        .diskWarnings(namespace.name())
                        .ofWhenEmpty()
                        .orElse(""));
        pages.renderLive(ctx, () -> view(viewer, namespace.name()), "namespace/settings.jte", model);
    }

    private static String delay(Viewer viewer, NamespaceRecord namespace) {
        Duration saved = new NamespaceFacade(viewer.facade())
                .defaults(namespace.kind())
                .withAll(namespace.settings())
                .get(NamespaceKey.NODE_TIMEOUT);
        return viewer.facade().namespace(namespace.name()).stream()
                .flatMap(detail -> detail.nodes().stream())
                .filter(node -> node.status() != NodeStatus.FAILED)
                .map(node -> Duration.ofMillis(node.entry().timing().timeoutMillis()))
                .max(Comparator.naturalOrder())
                .filter(longest -> longest.compareTo(saved) > 0)
                .map(longest -> " The node timeout of " + Durations.format(saved) + " applies to new nodes at once."
                        + " Running nodes keep theirs for up to " + Durations.format(longest) + " more, and legacy"
                        + " clients never get less than the gateway's own timeout.")
                .orElse("");
    }

    private View view(Viewer viewer, String name) {
        NamespaceDetail detail = viewer.namespace(name);
        AdminFacade facade = viewer.facade();
        Optional<AuthoritiesModel> enrollment = facade.managed(name)
                .map(managed -> new AuthoritiesModel(
                        managed, new NodeFacade(facade).rows(detail), viewer.access(), clock.instant()));

        NamespaceFacade namespaces = new NamespaceFacade(facade);
        boolean isEditable = viewer.record(name).source() != NamespaceRecord.Source.FILE;
        Cards cards = new Cards(
                detail.summary(),
                enrollment,
                new TrustFacade(viewer.facade()).report(name),
                isEditable && viewer.access().allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY),
                viewer.access().allows(Role.OPERATOR, name),
                isEditable && namespaces.permissionToDelete(name).isGranted(),
                clock.instant());
        ApiEquivalent api = new ApiEquivalent("/api/v1/namespaces/" + name, "rollcall namespace show " + name);
        return NamespaceTabs.view(
                viewer, detail.summary(), "Settings", api, new Part("settings-cards", "namespace/cards.jte", cards));
    }
}
