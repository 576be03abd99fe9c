package io.rollcall.server.admin.jointoken;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.util.List;

/** Serves the page that revokes a join token. */
public record RevokeJoinTokenPage(ActionPage page) {
    private static final String PATH = "/namespaces/{name}/join-tokens/{id}/revoke";

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> {
            JoinTokenRecord token = token(ctx);
            page.show(ctx, form(token), JoinTokenOperations.revoke(token));
        });
        routes.post(PATH, ctx -> {
            JoinTokenRecord token = token(ctx);
            page.execute(ctx, form(token), JoinTokenOperations.revoke(token));
        });
    }

    private static ActionForm form(JoinTokenRecord token) {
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

    private static JoinTokenRecord token(Context ctx) {
        return JoinTokenOperations.requested(Viewer.of(ctx), ctx.pathParam("name"), ctx.pathParam("id"));
    }
}
