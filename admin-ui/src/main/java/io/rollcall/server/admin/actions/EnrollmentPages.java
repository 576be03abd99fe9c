package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.page.EnrollmentLinks;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.text.ActionWarnings;
import java.time.Clock;
import java.time.Instant;
import java.util.List;

/** Serves the pages that rotate a managed namespace's CA and revoke a join token. */
public record EnrollmentPages(ActionPage page, Clock clock) {
    private static final String ROTATE = "/namespaces/{name}/rotate-ca";
    private static final String REVOKE_TOKEN = "/namespaces/{name}/join-tokens/{id}/revoke";

    public void register(RoutesConfig routes) {
        routes.get(ROTATE, ctx -> page.show(ctx, rotateForm(namespace(ctx), clock.instant())));
        routes.post(ROTATE, ctx -> {
            ManagedNamespace namespace = namespace(ctx);
            Instant now = clock.instant();
            page.execute(
                    ctx,
                    rotateForm(namespace, now),
                    namespace.isRotating(now)
                            ? EnrollmentOperations.forceRotation(namespace.name())
                            : EnrollmentOperations.rotateCa(namespace.name(), false));
        });
        routes.get(REVOKE_TOKEN, ctx -> page.show(ctx, revokeForm(token(ctx))));
        routes.post(REVOKE_TOKEN, ctx -> {
            JoinTokenRecord token = token(ctx);
            page.execute(ctx, revokeForm(token), EnrollmentOperations.revokeJoinToken(token));
        });
    }

    private static ActionForm rotateForm(ManagedNamespace namespace, Instant now) {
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
        return form.withVersion(namespace.caVersion(now) + namespace.id());
    }

    private static ActionForm revokeForm(JoinTokenRecord token) {
        String namespace = token.namespace().name();
        return new ActionForm(
                "Revoke join token " + token.id() + " of " + namespace + "?",
                List.of(
                        "The token can no longer enroll " + token.options().describe() + ". This cannot be undone.",
                        token.uses() == 0
                                ? "The token has not been used."
                                : "The token has enrolled " + Formats.count(token.uses(), "identity", "identities")
                                        + ". Enrolled identities keep their access unless you also revoke them."),
                "Revoke join token",
                EnrollmentLinks.tokens(namespace));
    }

    private static ManagedNamespace namespace(Context ctx) {
        return Viewer.of(ctx).managedNamespace(ctx.pathParam("name"));
    }

    private static JoinTokenRecord token(Context ctx) {
        return EnrollmentOperations.joinToken(Viewer.of(ctx), ctx.pathParam("name"), ctx.pathParam("id"));
    }
}
