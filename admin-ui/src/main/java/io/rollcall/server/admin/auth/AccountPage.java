package io.rollcall.server.admin.auth;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.account.Account;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.admin.account.Creations;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.NextPage;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Serves {@code /account}, where users see their roles and change their password. Changing the password ends all of the
 * user's other sessions. Also serves {@code /password}, where users must replace a one-time password before they can
 * open any other page.
 */
public record AccountPage(
        Accounts accounts,
        Creations creations,
        Sessions sessions,
        FailureCounter failures,
        Pages pages,
        ConsoleAudit audit,
        AuditedActions actions) {

    static final String PATH = "/account";
    static final String PASSWORD_PATH = NextPage.PASSWORD;

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> show(ctx, ""));
        routes.post(PATH, this::change);
        routes.get(PASSWORD_PATH, ctx -> {
            if (BrowserSession.of(ctx).isPasswordDue()) {
                showOneTimeForm(ctx, NextPage.sanitize(ctx.queryParam("next")), "");
            } else {
                ctx.redirect(PATH, HttpStatus.SEE_OTHER);
            }
        });
        routes.post(PASSWORD_PATH, this::replaceOneTimePassword);
    }

    private void change(Context ctx) {
        BrowserSession session = BrowserSession.of(ctx);
        NewPassword newPassword = NewPassword.from(ctx);
        Optional<String> refusal = newPassword.validate().or(() -> checkCurrentPassword(ctx, session));
        if (refusal.isPresent()) {
            show(ctx.status(HttpStatus.UNPROCESSABLE_CONTENT), refusal.get());
            return;
        }
        store(ctx, session, newPassword);
        ctx.redirect(PATH + "#saved", HttpStatus.SEE_OTHER);
    }

    /**
     * Verifies the user's current password, so that someone with access to a signed-in browser cannot take over the
     * account. Returns an error message, or empty if the password is correct.
     */
    private Optional<String> checkCurrentPassword(Context ctx, BrowserSession session) {
        // Limit the password attempts per session. An attacker with a stolen session could bypass a limit per IP
        // address by using many addresses. The same attacker could exhaust a limit per account, and thereby prevent the
        // real user from changing the password.
        Optional<Duration> wait = failures.attempt(session.id());
        if (wait.isPresent()) {
            audit.actionRefused(session.asSender(ctx), UserAction.CHANGE_PASSWORD, RefusalReason.TOO_MANY_ATTEMPTS);
            return Optional.of("Too many wrong passwords. Try again in " + Durations.describe(wait.get()) + ".");
        }
        String current = Objects.requireNonNullElse(ctx.formParam("password"), "");
        if (accounts.verify(session.user(), current, true).isEmpty()) {
            audit.actionRefused(session.asSender(ctx), UserAction.CHANGE_PASSWORD, RefusalReason.WRONG_PASSWORD);
            return Optional.of("The current password is wrong.");
        }
        failures.refund(session.id(), 1);
        return Optional.empty();
    }

    private void show(Context ctx, String refusal) {
        BrowserSession session = BrowserSession.of(ctx);
        pages.renderStatic(
                ctx,
                "My account",
                "account.jte",
                new AccountForm(
                        session.user(),
                        session.csrf(),
                        Viewer.of(ctx)
                                .facade()
                                .withoutDeletedTeams(session.access())
                                .describe(),
                        session.hasPassword(),
                        creations.of(Viewer.of(ctx), session.user()),
                        refusal));
    }

    private void replaceOneTimePassword(Context ctx) {
        BrowserSession session = BrowserSession.of(ctx);
        String next = NextPage.sanitize(ctx.formParam("next"));
        if (!session.isPasswordDue()) {
            ctx.redirect(PATH, HttpStatus.SEE_OTHER);
            return;
        }
        NewPassword newPassword = NewPassword.from(ctx);
        Optional<String> refusal = newPassword
                .validate()
                .or(() -> accounts.isOneTimePassword(session.user(), newPassword.text())
                        ? Optional.of("The new password must differ from your one-time password.")
                        : Optional.empty());
        if (refusal.isPresent()) {
            showOneTimeForm(ctx.status(HttpStatus.UNPROCESSABLE_CONTENT), next, refusal.get());
            return;
        }
        store(ctx, session, newPassword);
        ctx.redirect(next, HttpStatus.SEE_OTHER);
    }

    private void showOneTimeForm(Context ctx, String next, String refusal) {
        BrowserSession session = BrowserSession.of(ctx);
        pages.renderPlain(
                ctx,
                "Choose a password",
                "password.jte",
                new PasswordForm(session.user(), session.csrf(), next, refusal));
    }

    private void store(Context ctx, BrowserSession session, NewPassword newPassword) {
        Account changed = actions.execute(
                ctx,
                session.asSender(ctx),
                UserAction.CHANGE_PASSWORD,
                () -> accounts.choosePassword(session.user(), session.version(), newPassword.text()));
        sessions.begin(changed).ifPresent(cookie -> SessionCookie.set(ctx, cookie, changed));
    }
}
