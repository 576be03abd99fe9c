package io.rollcall.server.admin.jointoken.connect;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.jointoken.JoinTokenFacade.CreatedToken;
import io.rollcall.server.admin.jointoken.JoinTokenOperations;
import io.rollcall.server.admin.node.NodeFacade;
import io.rollcall.server.admin.trust.TrustFacade;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/**
 * Serves {@code /connect}, which shows the commands that start a new node, and then tracks the node's progress.
 *
 * <p>For a namespace with an external CA, {@code GET ?namespace=&node=} shows the requirements for the node's
 * credentials, and the node's progress.
 *
 * <p>For a managed namespace, {@code GET ?namespace=} shows a form that creates a join token. The response to the
 * form's {@code POST} shows the command that sets the new token, and the progress of the machine that uses the
 * token. {@code GET ?namespace=&token=} takes the token's id, and shows only that progress.
 */
public record ConnectPage(Pages pages, AuditedActions actions, Clock clock) {
    private static final String TITLE = "Connect a node";

    public void register(RoutesConfig routes) {
        routes.get("/connect", this::show);
        routes.post("/connect", this::createToken);
    }

    private void show(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        Parameters parameters = new Parameters(ctx);
        String namespace = parameters.text("namespace");
        String token = parameters.text("token");
        String identity = parameters.text("identity");
        int node = parameters.number("node", 1, 0, Integer.MAX_VALUE);
        Language language = parameters.enumValue("language", Language.class).orElse(Language.PYTHON);
        render(ctx, "", "", "", () -> {
            if (!token.isEmpty()) {
                return progressView(viewer, JoinTokenOperations.requested(viewer, namespace, token));
            }
            String selected =
                    namespace.isEmpty() ? names(viewer).stream().findFirst().orElse("") : namespace;
            return viewer.facade()
                    .managed(selected)
                    .map(managed ->
                            formView(viewer, managed, TokenFields.suggested(identity, policy(viewer, selected))))
                    .orElseGet(() -> fileBasedView(viewer, selected, node, language));
        });
    }

    private void createToken(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        ManagedNamespace namespace = viewer.managedNamespace(Parameters.formValue(ctx, "namespace"));
        JoinTokenOptions options;
        try {
            options = TokenFields.submitted(ctx).parse();
        } catch (IllegalArgumentException e) {
            refuse(ctx, namespace, HttpStatus.UNPROCESSABLE_CONTENT, "Nothing was changed: " + e.getMessage() + ".");
            return;
        }
        try {
            CreatedToken created = actions.perform(ctx, JoinTokenOperations.create(namespace.name(), options), "");
            JoinTokenRecord stored = created.stored();
            String command = "export ROLLCALL_JOIN_TOKEN=" + created.token().format()
                    + (JoinTokenModel.enrollsEachStart(stored, policy(viewer, namespace.name()))
                            ? "; unset ROLLCALL_CREDENTIALS" // The command for another token may have set it.
                            : " ROLLCALL_CREDENTIALS=" + JoinTokenModel.directory(stored));
            render(ctx, EnrollmentLinks.progress(stored), command, "", () -> progressView(viewer, stored));
        } catch (ChangeRefusedException e) {
            refuse(ctx, namespace, HttpStatus.CONFLICT, String.valueOf(e.getMessage()));
        }
    }

    private void refuse(Context ctx, ManagedNamespace namespace, HttpStatus status, String message) {
        ctx.status(status);
        render(
                ctx,
                "/connect?namespace=" + namespace.name(),
                "",
                message,
                () -> formView(Viewer.of(ctx), namespace, TokenFields.submitted(ctx)));
    }

    private void render(Context ctx, String location, String command, String refusal, Supplier<View> view) {
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        pages.renderLive(ctx, view, "connect/private.jte", new PrivateSection(csrf, location, command, refusal));
    }

    private static View formView(Viewer viewer, ManagedNamespace namespace, TokenFields fields) {
        boolean mayCreate = viewer.access().allows(Role.ADMINISTRATOR, namespace.name());
        return view(
                viewer,
                TITLE,
                tokenApi(namespace.name()),
                "connect/form.jte",
                new TokenFormModel(names(viewer), namespace, policy(viewer, namespace.name()), fields, mayCreate));
    }

    private View progressView(Viewer viewer, JoinTokenRecord token) {
        String namespace = token.namespace().name();
        JoinTokenModel progress = JoinTokenModel.of(viewer.facade(), token, policy(viewer, namespace), clock.instant());
        return view(viewer, TITLE + " to " + namespace, tokenApi(namespace), "connect/token.jte", progress);
    }

    private View fileBasedView(Viewer viewer, String namespace, int node, Language language) {
        AdminFacade facade = viewer.facade();
        if (!namespace.isEmpty() && facade.summary(namespace).isEmpty()) {
            throw viewer.notServed(namespace);
        }
        Diagnosis diagnosis = new NodeFacade(facade).diagnosis(namespace, node);
        ConnectModel model = new ConnectModel(
                names(viewer),
                namespace,
                new TrustFacade(facade).report(namespace),
                node,
                diagnosis,
                language,
                policy(viewer, namespace),
                facade.gateway(),
                clock.instant());
        return view(viewer, TITLE, model.api(), "connect/files.jte", model);
    }

    /** If this gateway does not serve the namespace yet, returns the policy whose samples can do no harm. */
    private static BootstrapPolicy policy(Viewer viewer, String namespace) {
        return viewer.facade().summary(namespace).map(NamespaceSummary::policy).orElse(BootstrapPolicy.ONCE);
    }

    private static View view(Viewer viewer, String title, ApiEquivalent api, String template, Object model) {
        Part heading = new Part("connect-heading", "connect/heading.jte", title);
        return View.ofAll(
                viewer.facade().summaries(), title, "connect", api, heading, new Part("page", template, model));
    }

    private static ApiEquivalent tokenApi(String namespace) {
        return new ApiEquivalent(
                "/api/v1/namespaces/" + namespace + "/join-tokens", "rollcall join-token create " + namespace);
    }

    private static List<String> names(Viewer viewer) {
        return viewer.facade().summaries().stream().map(NamespaceSummary::name).toList();
    }
}
