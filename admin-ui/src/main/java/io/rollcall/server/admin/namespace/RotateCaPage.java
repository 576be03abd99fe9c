package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.text.ActionWarnings;
import java.time.Clock;
import java.time.Instant;
import java.util.List;

/** Serves the page that rotates a managed namespace's CA. */
public record RotateCaPage(ActionPage page, Clock clock) {
    private static final String PATH = "/namespaces/{name}/rotate-ca";

    public void register(RoutesConfig routes) {
        routes.get(
                PATH,
                ctx -> page.show(
                        ctx,
                        form(namespace(ctx), clock.instant()),
                        NamespaceOperations.rotateCa(ctx.pathParam("name"), false)));
        routes.post(PATH, ctx -> {
            ManagedNamespace namespace = namespace(ctx);
            Instant now = clock.instant();
            page.execute(
                    ctx,
                    form(namespace, now),
                    namespace.isRotating(now)
                            ? NamespaceOperations.forceRotation(namespace.name())
                            : NamespaceOperations.rotateCa(namespace.name(), false));
        });
    }

    private static ActionForm form(ManagedNamespace namespace, Instant now) {
        String name = namespace.name();
        ActionForm form = namespace.isRotating(now)
                ? new ActionForm(
                        "Force the next step of the CA rotation of " + name + "?",
                        List.of(
                                namespace.signing(now).equals(namespace.newest())
                                        ? "The old CA is retired, and its certificates stop working."
                                        : "The new CA starts to issue credentials.",
                                ActionWarnings.OF_FORCING_A_ROTATION),
                        "Force next step",
                        EnrollmentLinks.settings(name))
                : new ActionForm(
                        "Rotate the CA of " + name + "?",
                        List.of(
                                "A new CA is trusted immediately. Running nodes receive it within a minute.",
                                "When every holder of an unexpired certificate has the new CA, it starts to issue credentials.",
                                "When no holder uses the old CA, it is retired, and its key is deleted.",
                                "Nodes keep their sessions and need no action. A rotation cannot be canceled."),
                        "Rotate CA",
                        EnrollmentLinks.settings(name));
        return form.withVersion(namespace.caVersion(now));
    }

    private static ManagedNamespace namespace(Context ctx) {
        return Viewer.of(ctx).managedNamespace(ctx.pathParam("name"));
    }
}
