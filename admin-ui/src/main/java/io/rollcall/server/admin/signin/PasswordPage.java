package io.rollcall.server.admin.signin;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.accounts.Account;
import io.rollcall.server.admin.accounts.Accounts;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.page.Pages;
import java.util.Optional;

/**
 * Serves {@code /password}, where users replace their one-time password. All other pages are inaccessible until the
 * password has been replaced.
 */
public final class PasswordPage {

    static final String PATH = "/password";

    private final Accounts accounts;
    private final Sessions sessions;
    private final Pages pages;
    private final AuditedActions actions;

    public PasswordPage(Accounts accounts, Sessions sessions, Pages pages, AuditedActions actions) {
        this.accounts = accounts;
        this.sessions = sessions;
        this.pages = pages;
        this.actions = actions;
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> {
            if (BrowserSession.of(ctx).isPasswordDue()) {
                show(ctx, NextPage.sanitize(ctx.queryParam("next")), "");
            } else {
                ctx.redirect(AccountPage.PATH, HttpStatus.SEE_OTHER);
            }
        });
        routes.post(PATH, this::choose);
    }

    private void choose(Context ctx) {
        BrowserSession session = BrowserSession.of(ctx);
        String next = NextPage.sanitize(ctx.formParam("next"));
        if (!session.isPasswordDue()) {
            ctx.redirect(AccountPage.PATH, HttpStatus.SEE_OTHER);
            return;
        }
        NewPassword newPassword = NewPassword.from(ctx);
        Optional<String> refusal = newPassword
                .validate()
                .or(() -> accounts.isOneTimePassword(session.user(), newPassword.text())
                        ? Optional.of("The new password must differ from your one-time password.")
                        : Optional.empty());
        if (refusal.isPresent()) {
            ctx.status(HttpStatus.UNPROCESSABLE_CONTENT);
            show(ctx, next, refusal.get());
            return;
        }
        Account changed = actions.execute(
                ctx,
                session.user(),
                UserAction.CHANGE_PASSWORD,
                () -> accounts.choosePassword(session.user(), session.version(), newPassword.text()));
        sessions.begin(changed).ifPresent(cookie -> SessionCookie.set(ctx, cookie, changed));
        ctx.redirect(next, HttpStatus.SEE_OTHER);
    }

    private void show(Context ctx, String next, String refusal) {
        BrowserSession session = BrowserSession.of(ctx);
        pages.renderPlain(
                ctx,
                "Choose a password",
                "password.jte",
                new PasswordForm(session.user(), session.csrf(), next, refusal));
    }
}
