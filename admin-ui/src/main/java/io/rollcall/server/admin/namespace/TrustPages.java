package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.javalin.http.NotFoundResponse;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.server.admin.trust.TrustFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.admin.web.FormEdit;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves the forms that create a namespace with an external CA, and that change what it trusts. Both are for
 * administrators of all namespaces. {@code ConsoleCallers} allows them a large body.
 */
public record TrustPages(Pages pages, AuditedActions actions) {
    private static final String CREATE_PATH = "/create-namespace/external";
    private static final String CHANGE_PATH = "/namespaces/{name}/trust";

    public record Creation(String name, String trustDomain, TrustForm trust, NamespaceForm settings, String csrf) {}

    /** @param refusal the error message for a refused submission, or empty */
    public record Update(String name, TrustForm trust, String shown, String refusal, String csrf) {}

    public void register(RoutesConfig routes) {
        routes.before(
                CREATE_PATH, ctx -> actions.requireGatewayAdministrator(ctx, "create a namespace with an external CA"));
        routes.get(CREATE_PATH, ctx -> showCreation(ctx, ""));
        routes.post(CREATE_PATH, LargeBodies.ifLarge(this::create));
        routes.before(CHANGE_PATH, ctx -> actions.requireGatewayAdministrator(ctx, "change what a namespace trusts"));
        routes.get(CHANGE_PATH, ctx -> showUpdate(ctx, ""));
        routes.post(CHANGE_PATH, LargeBodies.inTurn(this::update));
    }

    private void create(Context ctx) {
        String name = Parameters.formValue(ctx, "name");
        ObjectNode settings = NamespaceForm.toJson(NamespaceForm.submitted(ctx));
        CreateNamespacePage.create(
                ctx,
                actions,
                () -> TrustForm.of(ctx, null).toDocument(name, settings, Map.of()),
                refusal -> showCreation(ctx, refusal));
    }

    private void showCreation(Context ctx, String refusal) {
        Creation model = new Creation(
                Parameters.formValue(ctx, "name"),
                new TrustFacade(Viewer.of(ctx).facade()).trustDomain(),
                TrustForm.of(ctx, null),
                CreateNamespacePage.form(ctx, NamespaceKind.EXTERNAL, refusal),
                PageUser.of(ctx).orElseThrow().csrf());
        pages.renderStatic(ctx, "Create a namespace", "namespaces", "namespace/external.jte", model);
    }

    private void update(Context ctx) throws ChangeRefusedException {
        NamespaceRecord namespace = editable(ctx);
        Optional<String> conflict = TrustForm.edit(ctx, namespace.external()).conflict();
        if (conflict.isPresent()) {
            showUpdate(ctx.status(HttpStatus.CONFLICT), conflict.get());
            return;
        }
        NamespaceFacade namespaces = new NamespaceFacade(Viewer.of(ctx).facade());
        ExternalTrust stored;
        try {
            stored = namespaces.loadTrust(namespace);
        } catch (IOException e) {
            throw new ServiceUnavailableResponse("Nothing was changed: the store cannot be used: " + e.getMessage());
        }
        TrustForm form = TrustForm.of(ctx, namespace.external());
        ObjectNode noSettings = JsonNodeFactory.instance.objectNode();
        NamespaceForm.submit(
                        ctx,
                        actions,
                        () -> namespaces.update(
                                namespace, form.toDocument(namespace.name(), noSettings, stored.files())))
                .ifPresentOrElse(
                        refusal -> showUpdate(ctx, refusal),
                        () -> ctx.redirect(
                                EnrollmentLinks.settings(namespace.name()) + "#saved", HttpStatus.SEE_OTHER));
    }

    private void showUpdate(Context ctx, String refusal) {
        NamespaceRecord namespace = editable(ctx);
        Update model = new Update(
                namespace.name(),
                TrustForm.of(ctx, namespace.external()),
                FormEdit.shown(TrustForm.fieldsOf(Objects.requireNonNull(namespace.external()))),
                refusal,
                PageUser.of(ctx).orElseThrow().csrf());
        pages.renderStatic(ctx, "Trust of " + namespace.name(), "namespaces", "namespace/retrust.jte", model);
    }

    private static NamespaceRecord editable(Context ctx) {
        NamespaceRecord namespace = Viewer.of(ctx).record(ctx.pathParam("name"));
        if (namespace.external() == null) {
            throw new NotFoundResponse("The namespace " + namespace.name() + " is managed, and has no external CA.");
        } else if (namespace.source() == NamespaceRecord.Source.FILE) {
            throw new ConflictResponse("The gateway's configuration file defines this namespace. To change it, "
                    + new NamespaceFacade(Viewer.of(ctx).facade()).howToChangeImported() + ".");
        }
        return namespace;
    }
}
