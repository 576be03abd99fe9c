package io.rollcall.server.admin.auth;

import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.ClientNetwork;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.auth.oidc.GroupRoles;
import io.rollcall.server.admin.auth.oidc.OidcClient;
import io.rollcall.server.admin.auth.oidc.OidcClient.RedirectUris;
import io.rollcall.server.admin.auth.oidc.OidcSettings;
import io.rollcall.server.admin.auth.oidc.OidcSignInException;
import io.rollcall.server.admin.auth.oidc.OidcUser;
import io.rollcall.server.admin.auth.oidc.SignInAttempt;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.NextPage;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.base.logging.GatewayLog;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs users in through the OIDC provider. {@code /signin/oidc} redirects the browser to the provider. The provider
 * then redirects the browser back to {@code /signin/oidc/callback}.
 */
public final class OidcSignInPage {

    static final String PATH = "/signin/oidc";
    static final String CALLBACK_PATH = PATH + "/callback";

    /** The paths of the OIDC flow, which do not require a session. */
    public static final Set<String> PATHS = Set.of(PATH, CALLBACK_PATH);

    private static final Logger log = LoggerFactory.getLogger(OidcSignInPage.class);

    /**
     * The limit on concurrent OIDC sign-in requests. It prevents an unresponsive provider from tying up all server
     * threads.
     */
    private static final int MAX_CONCURRENT_REQUESTS = 16;

    private final OidcSettings settings;
    private final GroupRoles.TeamRoles teamRoles;
    private final OidcClient client;
    private final ConsoleOrigin origin;
    private final AttemptCookies attempts;
    private final Sessions sessions;
    private final Pages pages;
    private final ConsoleAudit audit;
    private final OidcLimiter limiter;
    private final Semaphore slots = new Semaphore(MAX_CONCURRENT_REQUESTS);

    public OidcSignInPage(
            OidcSettings settings,
            GroupRoles.TeamRoles teamRoles,
            ConsoleOrigin origin,
            AttemptCookies attempts,
            Sessions sessions,
            Pages pages,
            ConsoleAudit audit,
            Ticker ticker) {
        this.settings = settings;
        this.teamRoles = teamRoles;
        this.client = new OidcClient(settings);
        this.origin = origin;
        this.attempts = attempts;
        this.sessions = sessions;
        this.pages = pages;
        this.audit = audit;
        this.limiter = new OidcLimiter(ticker);
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, this::start);
        routes.get(CALLBACK_PATH, this::handleCallback);
    }

    private void start(Context ctx) {
        String next = NextPage.sanitize(ctx.queryParam("next"));
        if (sessions.peek(SessionCookie.read(ctx)).isPresent()) {
            ctx.redirect(next, HttpStatus.SEE_OTHER); // The user has signed in from another tab in the meantime.
        } else if (origin.differsFromRequest(ctx) && ctx.queryParam("redirected") == null) {
            // The browser has used a different host name than the one in console-url, but the provider will send it
            // back to console-url. Redirect the browser to console-url first, so that the sign-in attempt's cookie is
            // set for that host. If a proxy replaces the Host header, the names still differ after the redirect. The
            // parameter "redirected" prevents an endless loop in that case.
            URI external = origin.resolve(ctx, NextPage.withNext(PATH, next) + "&redirected=true");
            ctx.redirect(external.toString(), HttpStatus.SEE_OTHER);
        } else {
            callProvider(ctx, next, () -> redirectToProvider(ctx, next));
        }
    }

    private void redirectToProvider(Context ctx, String next) throws IOException {
        SignInAttempt attempt = attempts.begin(ctx, next);
        URI authorizationUri = client.authorizationUri(origin.resolve(ctx, CALLBACK_PATH), attempt);
        limiter.refund(network(ctx));
        attempts.add(ctx, attempt);
        ctx.redirect(authorizationUri.toString(), HttpStatus.SEE_OTHER);
    }

    private void handleCallback(Context ctx) {
        Optional<SignInAttempt> attempt = attempts.find(ctx);
        if (attempt.isEmpty()) {
            audit.signInRefused(new Sender("", ctx.req().getRemoteAddr()), RefusalReason.OIDC_REFUSED);
            refuse(
                    ctx.status(HttpStatus.BAD_REQUEST),
                    "/",
                    "Sign-in must be completed within ten minutes, in the browser where it started. Try again.");
            return;
        }
        callProvider(ctx, attempt.get().next(), () -> finish(ctx, attempt.get()));
    }

    private void finish(Context ctx, SignInAttempt attempt) throws IOException, OidcSignInException {
        attempts.remove(ctx, attempt);
        RedirectUris uris =
                new RedirectUris(origin.resolve(ctx, CALLBACK_PATH), origin.resolve(ctx, AuthFilter.SIGN_IN));
        OidcUser user = client.finish(uris, ctx.queryParam("code"), ctx.queryParam("error"), attempt);
        String name = Sessions.nameOf(user);
        String address = ctx.req().getRemoteAddr();
        Optional<RoleBindings> access = settings.roles().accessFor(user.groups().names(), teamRoles);
        if (access.isEmpty()) {
            log.atWarn()
                    .addKeyValue("reason", RefusalReason.NO_ROLE)
                    .log(
                            "Refused a console sign-in from {}, because {} (\"{}\") has no role: {}",
                            address,
                            name,
                            user.displayName(),
                            user.groups().diagnosis());
            audit.signInRefused(new Sender(name, user.displayName(), address), RefusalReason.NO_ROLE);
            refuse(
                    ctx.status(HttpStatus.FORBIDDEN),
                    attempt.next(),
                    "None of your groups has access to this console. Contact an administrator.");
            return;
        }
        limiter.signedIn(network(ctx));
        SessionCookie.set(ctx, sessions.begin(user, access.get(), attempt.browser()));
        log.info("{} (\"{}\") signed in to the console from {}", name, user.displayName(), address);
        audit.signedIn(new Sender(name, user.displayName(), address));
        ctx.redirect(attempt.next(), HttpStatus.SEE_OTHER);
    }

    private interface Step {
        void run() throws IOException, OidcSignInException;
    }

    /**
     * Runs a step of the sign-in within the limits on concurrency and failures. Anyone can start a sign-in, so all code
     * that calls the provider or writes to the log must run through this method.
     */
    private void callProvider(Context ctx, String next, Step step) {
        String address = ctx.req().getRemoteAddr();
        if (!slots.tryAcquire()) {
            refuse(
                    ctx.status(HttpStatus.SERVICE_UNAVAILABLE),
                    next,
                    "Too many sign-ins are in progress. Try again in a few seconds.");
            return;
        }
        try {
            if (limiter.tryAcquire(network(ctx))) {
                step.run();
            } else {
                audit.signInRefused(new Sender("", address), RefusalReason.TOO_MANY_ATTEMPTS);
                ctx.header("Retry-After", "1");
                refuse(
                        ctx.status(HttpStatus.TOO_MANY_REQUESTS),
                        next,
                        "Too many failed sign-ins. Try again in a few seconds.");
            }
        } catch (OidcSignInException e) {
            log.atWarn()
                    .addKeyValue("reason", RefusalReason.OIDC_REFUSED)
                    .log(
                            "Refused a sign-in through the OIDC provider {} for the client at {}: {}",
                            settings.issuer(),
                            address,
                            e.getMessage());
            audit.signInRefused(new Sender("", address), RefusalReason.OIDC_REFUSED);
            refuse(
                    ctx.status(HttpStatus.UNAUTHORIZED),
                    next,
                    "Single sign-on failed. Try again. An administrator can find the cause in " + GatewayLog.LOCATION
                            + ".");
        } catch (IOException e) {
            log.warn("Sign-in through the OIDC provider {} is unavailable: {}", settings.issuer(), e.getMessage());
            refuse(
                    ctx.status(HttpStatus.BAD_GATEWAY),
                    next,
                    "The OIDC provider is not responding. Try again, or sign in with a password.");
        } finally {
            slots.release();
        }
    }

    private void refuse(Context ctx, String next, String refusal) {
        pages.renderPlain(ctx, "Sign in", "signin.jte", new SignInForm(next, "", refusal, true));
    }

    private static String network(Context ctx) {
        return ClientNetwork.of(ctx.req().getRemoteAddr());
    }
}
