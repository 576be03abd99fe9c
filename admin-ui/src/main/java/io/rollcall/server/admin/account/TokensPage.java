package io.rollcall.server.admin.account;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.admin.AccountTypes.Secret;
import io.rollcall.server.admin.account.TokensModel.Form;
import io.rollcall.server.admin.account.TokensModel.Issued;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /api-tokens}, the page on which users manage their personal API tokens. A team's administrator can also
 * manage the team's tokens there, and an administrator of all namespaces can manage all tokens.
 */
public record TokensPage(TokenOperations operations, Pages pages, GatewayConfig settings, Clock clock) {
    private static final Logger log = LoggerFactory.getLogger(TokensPage.class);

    static final String PATH = "/api-tokens";

    @FunctionalInterface
    private interface Creation {
        Secret create(Context ctx, String name, String lifetime) throws ChangeRefusedException;
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> show(ctx, null, Form.NONE));
        routes.post(PATH, ctx -> {
            operations.actions().requireAccountManager(ctx);
            submit(ctx, this::createWithAnyRoles);
        });
        routes.post(PATH + "/team", ctx -> submit(ctx, this::createForTeam));
        routes.post(PATH + "/personal", ctx -> submit(ctx, this::createPersonal));
    }

    private Secret createWithAnyRoles(Context ctx, String name, String lifetime) throws ChangeRefusedException {
        return operations.create(
                ctx, name, AccessFields.from(ctx).toAccess(Viewer.of(ctx).facade()), parseLifetime(lifetime));
    }

    private Secret createForTeam(Context ctx, String name, String lifetime) throws ChangeRefusedException {
        Role role = Role.withLabel(Parameters.formValue(ctx, "role"))
                .orElseThrow(() -> new IllegalArgumentException("Choose a role."));
        RoleBindings access = Viewer.of(ctx)
                .facade()
                .teamRole(Parameters.formValue(ctx, "teams"), role)
                .orElseThrow(() -> operations.refuseTeam(ctx));
        return operations.create(ctx, name, access, parseLifetime(lifetime));
    }

    private Secret createPersonal(Context ctx, String name, String lifetime) throws ChangeRefusedException {
        return operations.createPersonal(ctx, name, parseLifetime(lifetime));
    }

    private static Duration parseLifetime(String text) {
        return text.isEmpty()
                ? TokenOperations.DEFAULT_LIFETIME
                : Parameters.duration("token lifetime", text, TokenOperations::parseLifetime);
    }

    private void submit(Context ctx, Creation creation) {
        String name = Parameters.formValue(ctx, "token").toLowerCase(Locale.ROOT);
        String lifetime = Parameters.formValue(ctx, "lifetime");
        // Prepare admin.json before creating the token. The token's secret is shown only in this response, so it would
        // be lost if a later step failed.
        AdminJson file = adminJson(ctx);
        try {
            Secret token = creation.create(ctx, name, lifetime);
            show(ctx, new Issued(token, file, settings.get(Setting.CONSOLE_URL).isPresent()), Form.NONE);
        } catch (IllegalArgumentException | ChangeRefusedException e) {
            Form refused = new Form(ctx.path(), name, lifetime, AccessFields.from(ctx), String.valueOf(e.getMessage()));
            show(ctx.status(HttpStatus.UNPROCESSABLE_CONTENT), null, refused);
        }
    }

    private AdminJson adminJson(Context ctx) {
        try {
            return AdminJson.of(Viewer.of(ctx).facade().gateway().console().url(), settings);
        } catch (IllegalArgumentException e) {
            // The debug level is enough, because the code that reloads tls-ca raises an alarm if that file is unusable.
            log.debug("Cannot write an admin.json", e);
            throw new ServiceUnavailableResponse(
                    "Nothing was changed: the gateway cannot read its tls-ca file. Contact its administrator.");
        }
    }

    private void show(Context ctx, @Nullable Issued issued, Form submitted) {
        RoleBindings roles = Viewer.of(ctx).access();
        TokensModel model = new TokensModel(
                PageUser.of(ctx).orElseThrow(),
                operations.list(ctx),
                roles,
                AccessFields.Choices.of(Viewer.of(ctx).facade()),
                operations.signIns().of(ctx).end(),
                clock.instant(),
                issued,
                submitted);
        if (roles.canManageAccounts()) {
            pages.renderStatic(
                    ctx, "API tokens", "tokens", new ApiEquivalent("/api/v1/api-tokens"), "tokens.jte", model);
        } else {
            pages.renderStatic(ctx, "API tokens", "tokens", "tokens.jte", model);
        }
    }
}
