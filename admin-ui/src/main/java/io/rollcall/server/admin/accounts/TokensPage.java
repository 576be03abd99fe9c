package io.rollcall.server.admin.accounts;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.page.ApiEquivalent;
import io.rollcall.server.admin.page.FormVersion;
import io.rollcall.server.admin.page.PageUser;
import io.rollcall.server.admin.page.Pages;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.text.Durations;
import java.time.Clock;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Serves {@code /api-tokens}, the page for managing API tokens. It requires the administrator role in all namespaces. */
public record TokensPage(TokenOperations operations, Pages pages, Clock clock) {

    private static final String PATH = "/api-tokens";
    private static final String DEFAULT_LIFETIME = Durations.format(TokenOperations.DEFAULT_LIFETIME);

    public void register(RoutesConfig routes) {
        routes.before(PATH, operations.actions()::requireAccountManager);
        routes.before(PATH + "/*", operations.actions()::requireAccountManager);
        routes.get(PATH, ctx -> show(ctx, null, "", DEFAULT_LIFETIME, AccessFields.DEFAULTS, ""));
        routes.post(PATH, this::create);
        routes.post(PATH + "/{token}/revoke", this::revoke);
    }

    private void create(Context ctx) {
        String name = Parameters.formValue(ctx, "token").toLowerCase(Locale.ROOT);
        String lifetime = Parameters.formValue(ctx, "lifetime");
        AccessFields fields = AccessFields.from(ctx);
        try {
            IssuedSecret issued = operations.create(ctx, name, fields.toAccess(Viewer.of(ctx).facade()), Durations.parse(lifetime));
            show(ctx, issued, "", DEFAULT_LIFETIME, AccessFields.DEFAULTS, "");
        } catch (IllegalArgumentException e) {
            show(
                    ctx.status(HttpStatus.UNPROCESSABLE_CONTENT),
                    null,
                    name,
                    lifetime,
                    fields,
                    String.valueOf(e.getMessage()));
        }
    }

    private void revoke(Context ctx) {
        operations.revoke(ctx, ctx.pathParam("token"), token -> !FormVersion.isStale(ctx, token.version()));
        ctx.redirect(PATH, HttpStatus.SEE_OTHER);
    }

    private void show(
            Context ctx,
            @Nullable IssuedSecret issued,
            String name,
            String lifetime,
            AccessFields access,
            String refusal) {
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        pages.renderStatic(
                ctx,
                "API tokens",
                new ApiEquivalent("/api/v1/api-tokens"),
                "tokens.jte",
                new TokensModel(
                        csrf, operations.tokens().all(), clock.instant(), issued, name, lifetime, access, refusal));
    }
}
