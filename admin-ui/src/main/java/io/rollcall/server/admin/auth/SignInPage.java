package io.rollcall.server.admin.auth;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.ClientNetwork;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.account.Account;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.admin.account.PasswordHasher;
import io.rollcall.server.admin.auth.SignInLimiter.Client;
import io.rollcall.server.admin.web.NextPage;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs users in and out. Each sign-in creates a new session, which prevents session fixation. */
public record SignInPage(
        Accounts accounts,
        Sessions sessions,
        SignInLimiter limiter,
        Pages pages,
        ConsoleAudit audit,
        boolean isOidcEnabled) {

    /** The query parameter which says that the user has submitted a form without a session. */
    static final String LOST_FORM = "lost_form";

    private static final String SESSION_ENDED =
            "Nothing was changed, because your session had ended before you sent the"
                    + " form. Sign in, and then fill it in again.";

    private static final Logger log = LoggerFactory.getLogger(SignInPage.class);
    private static final int MAX_NAME_LENGTH = 64;
    private static final String PASSWORD_EXPIRED =
            "This one-time password has expired. Ask an administrator to reset it."
                    + " For the user admin, run 'rollcall-gateway reset-admin-password' on the gateway's machine.";

    public void register(RoutesConfig routes) {
        routes.get(AuthFilter.SIGN_IN, this::showForm);
        routes.post(AuthFilter.SIGN_IN, this::signIn);
        routes.post(AuthFilter.SIGN_OUT, this::signOut);
    }

    private void showForm(Context ctx) {
        String next = NextPage.sanitize(ctx.queryParam("next"));
        if (BrowserSession.isPresent(ctx)) {
            ctx.redirect(next, HttpStatus.SEE_OTHER);
            return;
        }
        show(ctx, next, "", ctx.queryParam(LOST_FORM) == null ? "" : SESSION_ENDED);
    }

    private void signIn(Context ctx) {
        String user = normalizeName(Parameters.formValue(ctx, "user"));
        String password = Objects.requireNonNullElse(ctx.formParam("password"), "");
        String next = NextPage.sanitize(ctx.formParam("next"));
        // Use the socket's address, because clients can forge headers such as X-Forwarded-For.
        String address = ctx.req().getRemoteAddr();

        Optional<String> device = accounts.find(user).flatMap(named -> DeviceCookie.read(ctx, named));
        Client client = new Client(ClientNetwork.of(address), user, device);
        // A correct one-time password bypasses the limiter, because it is too long to have been guessed. A password
        // reset therefore also helps a user who is locked out by failed attempts.
        boolean hasOneTimePassword = accounts.isOneTimePassword(user, password)
                && accounts.find(user).filter(accounts::isPasswordExpired).isEmpty();
        Optional<Duration> wait = hasOneTimePassword ? Optional.empty() : limiter.attempt(client);
        if (wait.isPresent()) {
            audit.signInRefused(new Sender(nameForAudit(user), address), RefusalReason.TOO_MANY_ATTEMPTS);
            long seconds = FailureCounter.seconds(wait.get());
            ctx.status(HttpStatus.TOO_MANY_REQUESTS).header("Retry-After", Long.toString(seconds));
            String delay = Durations.describe(Duration.ofSeconds(seconds));
            show(ctx, next, user, "Too many failed sign-ins. Try again in " + delay + ".");
            return;
        }
        Optional<Account> account;
        try {
            // Password checks wait in one of two queues: one for clients that have signed in to the account before, and
            // one that all other clients share. A correct one-time password bypasses the limit on attempts, so its
            // holder could flood the shared queue. The check of such a password therefore waits in the queue for known
            // clients, in which each account has a limited number of places.
            account = accounts.verify(user, password, hasOneTimePassword || limiter.isKnown(client));
        } catch (PasswordHasher.BusyException _) {
            if (!hasOneTimePassword) {
                limiter.refund(client);
            }
            audit.signInRefused(new Sender(nameForAudit(user), address), RefusalReason.TOO_BUSY);
            ctx.status(HttpStatus.SERVICE_UNAVAILABLE).header("Retry-After", "5");
            show(ctx, next, user, "Too many sign-ins are in progress. Try again in a few seconds.");
            return;
        }
        if (account.filter(accounts::isPasswordExpired).isPresent()) {
            audit.signInRefused(new Sender(user, address), RefusalReason.PASSWORD_EXPIRED);
            show(ctx.status(HttpStatus.UNAUTHORIZED), next, user, PASSWORD_EXPIRED);
            return;
        }
        Optional<String> cookie = account.flatMap(sessions::begin);
        if (account.isEmpty() || cookie.isEmpty()) {
            log.atWarn()
                    .addKeyValue("reason", RefusalReason.WRONG_PASSWORD)
                    .log("Refused a console sign-in from {}: wrong user name or password", address);
            audit.signInRefused(new Sender(nameForAudit(user), address), RefusalReason.WRONG_PASSWORD);
            show(ctx.status(HttpStatus.UNAUTHORIZED), next, user, "Account name or password is wrong.");
            return;
        }
        limiter.succeeded(client);
        sessions.peek(SessionCookie.read(ctx)).ifPresent(sessions::end);
        SessionCookie.set(ctx, cookie.get(), account.get());
        log.info("{} signed in to the console from {}", user, address);
        audit.signedIn(new Sender(user, address));
        ctx.redirect(
                account.get().hasOneTimePassword() ? NextPage.withNext(AccountPage.PASSWORD_PATH, next) : next,
                HttpStatus.SEE_OTHER);
    }

    private void signOut(Context ctx) {
        BrowserSession session = BrowserSession.of(ctx);
        sessions.end(session);
        audit.signedOut(session.asSender(ctx));
        SessionCookie.clear(ctx);
        // Show a link to the OIDC provider's sign-out page instead of redirecting to it, because the user may want to
        // stay signed in to other applications. The browser would also block the redirect: it would follow a form
        // submission, and the console's Content-Security-Policy has "form-action 'self'".
        session.providerSignOutUrl()
                .ifPresentOrElse(
                        url -> pages.renderPlain(ctx, "Signed out", "signedout.jte", url),
                        () -> ctx.redirect(AuthFilter.SIGN_IN, HttpStatus.SEE_OTHER));
    }

    private void show(Context ctx, String next, String user, String refusal) {
        pages.renderPlain(ctx, "Sign in", "signin.jte", new SignInForm(next, user, refusal, isOidcEnabled));
    }

    /**
     * Returns the user name to record in the audit log, or an empty string if there is no such account. Unknown names
     * are not recorded, because they may be passwords typed into the wrong field.
     */
    private String nameForAudit(String user) {
        return accounts.find(user).map(Account::name).orElse("");
    }

    private static String normalizeName(String name) {
        String value = name.toLowerCase(Locale.ROOT);
        return value.substring(0, Math.min(value.length(), MAX_NAME_LENGTH));
    }
}
