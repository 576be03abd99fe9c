package io.rollcall.server.admin.account;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.FormVersion;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import java.util.Objects;

/** Serves the page that shows what an API token has created, and revokes the token. */
public record RevokeTokenPage(TokenRevoker revoker, Pages pages) {
    private static final String PATH = TokensPage.PATH + "/{token}/revoke";

    /** @param isDone whether the outcome is the result, as opposed to a preview */
    public record Model(ApiToken token, TokenRevoker.Outcome outcome, boolean isDone, String csrf) {}

    public static String path(ApiToken token) {
        return PATH.replace("{token}", token.name())
                + new QueryString().with("owner", token.owner().name());
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> {
            String owner = Objects.requireNonNullElse(ctx.queryParam("owner"), "");
            ApiToken token = revoker.find(ctx, owner, ctx.pathParam("token")).token();
            show(ctx, token, revoker.preview(Viewer.of(ctx), token, false), false);
        });
        routes.post(PATH, ctx -> {
            ApiTokens.Listed found = revoker.find(ctx, Parameters.formValue(ctx, "owner"), ctx.pathParam("token"));
            FormVersion.requireCurrent(ctx, found.token().id());
            TokenRevoker.Outcome outcome = revoker.revoke(ctx, found, ctx.formParam("keep_credentials") != null);
            if (outcome.revoked().isEmpty() && outcome.remaining().isEmpty()) {
                ctx.redirect(TokensPage.PATH, HttpStatus.SEE_OTHER);
            } else {
                show(ctx, found.token(), outcome, true);
            }
        });
    }

    private void show(Context ctx, ApiToken token, TokenRevoker.Outcome outcome, boolean isDone) {
        Model model =
                new Model(token, outcome, isDone, PageUser.of(ctx).orElseThrow().csrf());
        pages.renderStatic(ctx, "Revoke " + token.qualifiedName(), "tokens", "token-revoke.jte", model);
    }
}
