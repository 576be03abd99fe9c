package io.rollcall.server.admin.auth;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;
import io.javalin.http.HandlerType;
import io.javalin.http.Header;
import io.javalin.http.HttpStatus;
import io.javalin.http.UnauthorizedResponse;
import io.rollcall.server.access.https.BearerHeader;
import io.rollcall.server.access.https.Problem;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.account.ApiTokens;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.FormOrigin;
import io.rollcall.server.admin.web.NextPage;
import io.rollcall.server.admin.web.OutdatedFormResponse;
import io.rollcall.server.admin.web.PageUser;
import io.rollcall.server.base.system.Secrets;
import java.util.Optional;
import java.util.Set;

/**
 * Authenticates every request and attaches a {@link Viewer}, which represents the user or API client that sent the
 * request.
 *
 * <pre>
 *   /assets, monitoring endpoints        public, or checked by their own handler
 *   /api/ with Authorization: Bearer     requires an API token
 *   a change under /api/                 requires an API token, so the API needs no defense against CSRF
 *   the sign-in page                     public
 *   everything else                      requires a session
 * </pre>
 *
 * <p>A user who signed in with a one-time password can open no page except the one that changes the password.
 *
 * <p>To prevent CSRF, a state-changing browser request must come from the console's own origin. The filter checks the
 * {@code Sec-Fetch-Site} header, or the {@code Origin} header if {@code Sec-Fetch-Site} is absent. If the user is
 * signed in, the request must also carry the session's CSRF token. Signing out needs no token, because another tab may
 * have replaced the session since the page was loaded.
 *
 * @param exemptPaths the paths that need no session, because they are public or check their own credentials
 */
public record AuthFilter(
        Sessions sessions,
        ApiTokenAuthenticator tokens,
        AdminFacade.Factory facades,
        ConsoleAudit audit,
        ConsoleOrigin origin,
        Set<String> exemptPaths) {

    static final String SIGN_IN = NextPage.SIGN_IN;
    static final String SIGN_OUT = NextPage.SIGN_OUT;
    private static final Set<HandlerType> SAFE_METHODS = Set.of(HandlerType.GET, HandlerType.HEAD);
    private static final Set<String> ONE_TIME_PASSWORD_PATHS = Set.of(SIGN_IN, SIGN_OUT, AccountPage.PASSWORD_PATH);

    public void register(RoutesConfig routes) {
        routes.before(this::check);
    }

    private void check(Context ctx) {
        if (ctx.path().startsWith("/assets/") || exemptPaths.contains(ctx.path())) {
            return;
        }
        String cookie = SessionCookie.read(ctx);
        // A sign-in proxy may add its own bearer token to each request of a browser. If the request has a session
        // cookie, ignore any token that does not look like one of Rollcall's.
        Optional<String> token = BearerHeader.token(ctx.header(Header.AUTHORIZATION))
                .filter(secret -> cookie == null || ApiTokens.hasPrefix(secret));
        if (Problem.isJson(ctx) && token.isPresent()) {
            tokens.authenticate(ctx, token.get());
            return;
        }
        boolean unsafe = !SAFE_METHODS.contains(ctx.method());
        if (unsafe && Problem.isJson(ctx)) {
            ctx.header(Header.WWW_AUTHENTICATE, "Bearer");
            throw new UnauthorizedResponse(
                    "A change through the API requires an API token. Send it in the header 'Authorization: Bearer TOKEN'.");
        }
        if (unsafe && !isSameOrigin(ctx)) {
            auditRefusal(ctx, new Sender("", ctx.req().getRemoteAddr()), RefusalReason.CROSS_ORIGIN);
            throw new ForbiddenResponse("Request refused: changes must be submitted from the console's own pages.");
        }
        Optional<BrowserSession> session = isBackgroundRequest(ctx) ? sessions.peek(cookie) : sessions.use(cookie);
        session.ifPresent(found -> attachSession(ctx, found));
        if (ctx.path().equals(SIGN_IN)) {
            return;
        }
        if (session.isEmpty()) {
            redirectOrRefuse(ctx, SIGN_IN, "Sign in first.");
        } else if (unsafe
                && !ctx.path().equals(SIGN_OUT)
                && !Secrets.isEqual(session.get().csrf(), ctx.formParam("csrf"))) {
            auditRefusal(ctx, session.get().asSender(ctx), RefusalReason.CSRF_TOKEN_MISMATCH);
            throw new OutdatedFormResponse(
                    HttpStatus.FORBIDDEN,
                    "Nothing was changed, because you opened the form before you last signed in or changed your password.");
        } else if (session.get().isPasswordDue() && !ONE_TIME_PASSWORD_PATHS.contains(ctx.path())) {
            redirectOrRefuse(
                    ctx, AccountPage.PASSWORD_PATH, "Sign in with a browser and change your one-time password first.");
        }
    }

    /**
     * Attaches the session to the request. If the user has not yet replaced a one-time password, no {@link Viewer} is
     * attached, so no page can read the gateway's data.
     */
    private void attachSession(Context ctx, BrowserSession session) {
        session.attachTo(ctx);
        if (!session.isPasswordDue()) {
            new PageUser(session.user(), session.displayName(), session.csrf()).attachTo(ctx);
            new Viewer(
                            sessions.administrator(session),
                            facades.forRoles(session.access()),
                            () -> sessions.isValid(session))
                    .attachTo(ctx);
        }
    }

    private void auditRefusal(Context ctx, Sender sender, RefusalReason reason) {
        UserAction action = new UserAction(ctx.method() + " " + ctx.path(), "");
        audit.actionRefused(sender, action, reason);
    }

    /**
     * Returns whether an open page sent the request automatically to update itself. Such requests do not reset the
     * session's idle timer.
     */
    private static boolean isBackgroundRequest(Context ctx) {
        return isFragment(ctx) || (Problem.isJson(ctx) && ctx.path().endsWith("/events"));
    }

    private static boolean isFragment(Context ctx) {
        return "true".equals(ctx.header("Rollcall-Refresh"));
    }

    /**
     * Redirects a browser to {@code page}, with a {@code next} parameter that leads back to the requested URL. Other
     * clients are not redirected. They get a 401 response that contains {@code message}.
     */
    private static void redirectOrRefuse(Context ctx, String page, String message) {
        String target = NextPage.withNext(page, FormOrigin.pageOf(ctx));
        if (isFragment(ctx)) {
            ctx.status(HttpStatus.UNAUTHORIZED).header("Rollcall-Redirect", target);
        } else if (Problem.isJson(ctx)) {
            Problem.json(ctx, HttpStatus.UNAUTHORIZED, message);
        } else if (!acceptsHtml(ctx)) {
            ctx.status(HttpStatus.UNAUTHORIZED)
                    .contentType("text/plain; charset=utf-8")
                    .result(message + "\n");
        } else {
            boolean isForm = !SAFE_METHODS.contains(ctx.method()) && !ctx.path().equals(SIGN_OUT);
            ctx.redirect(isForm ? target + "&" + SignInPage.LOST_FORM + "=true" : target, HttpStatus.SEE_OTHER);
        }
        ctx.skipRemainingHandlers();
    }

    /**
     * Returns whether the client accepts HTML and is therefore probably a browser. Only browsers are redirected,
     * because other clients, such as health probes, would treat a redirect as success.
     */
    private static boolean acceptsHtml(Context ctx) {
        String accept = ctx.header("Accept");
        return accept != null && accept.contains("text/html");
    }

    private boolean isSameOrigin(Context ctx) {
        String fetchSite = ctx.header("Sec-Fetch-Site");
        if (fetchSite != null) {
            return fetchSite.equals("same-origin");
        }
        return origin.matches(ctx, ctx.header("Origin"));
    }
}
