package io.rollcall.server.admin.account;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.javalin.http.NotFoundResponse;
import io.rollcall.admin.AccountTypes.OidcUser;
import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import java.util.List;

/** Serves the page that shows what an OIDC user has created, and signs that user out. */
public record OidcUserPage(OidcUsers users, Pages pages) {
    /** The user is a query parameter, because an OIDC subject can contain slashes. */
    private static final String PATH = "/oidc-users/sign-out";

    public record Model(OidcUser user, List<RemainingCredential> credentials, String csrf) {}

    public static String path(String user) {
        return PATH + new QueryString().with("user", user);
    }

    public void register(RoutesConfig routes) {
        routes.before(PATH, users.actions()::requireAccountManager);
        routes.get(PATH, this::show);
        routes.post(PATH, ctx -> {
            String user = Parameters.formValue(ctx, "user");
            ctx.redirect(users.signOut(ctx, user).isEmpty() ? "/accounts" : path(user), HttpStatus.SEE_OTHER);
        });
    }

    private void show(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        OidcUser user = users.list(viewer).stream()
                .filter(entry -> entry.user().equals(ctx.queryParam("user")))
                .findFirst()
                .orElseThrow(() ->
                        new NotFoundResponse("This OIDC user has no session, no token and no usable credentials."));
        Model model = new Model(
                user,
                users.creations().of(viewer, user.user()),
                PageUser.of(ctx).orElseThrow().csrf());
        pages.renderStatic(ctx, user.displayName(), "users", "oidc-user.jte", model);
    }
}
