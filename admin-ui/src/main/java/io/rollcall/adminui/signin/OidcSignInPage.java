package io.rollcall.adminui.signin;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Cookie;
import io.javalin.http.HttpStatus;
import io.javalin.http.SameSite;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.adminui.ConsoleAudit.RefusalReason;
import io.rollcall.adminui.oidc.OidcClient;
import io.rollcall.adminui.oidc.OidcSettings;
import io.rollcall.adminui.oidc.OidcSignInException;
import io.rollcall.adminui.oidc.OidcUser;
import io.rollcall.adminui.oidc.SignInAttempt;
import io.rollcall.adminui.page.Pages;
import io.rollcall.adminui.viewer.Access;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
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
    private static final String COOKIE = "__Host-rollcall-oidc";
    private static final int COOKIE_MAX_AGE_SECONDS =
            (int) Duration.ofMinutes(10).toSeconds();

    /**
     * The limit on concurrent OIDC sign-in requests. It prevents an unresponsive provider from tying up all server
     * threads.
     */
    private static final int MAX_CONCURRENT_REQUESTS = 16;

    private final OidcSettings settings;
    private final OidcClient client;
    private final Sessions sessions;
    private final Pages pages;
    private final ConsoleAudit audit;
    private final SecureRandom random;
    private final Semaphore slots = new Semaphore(MAX_CONCURRENT_REQUESTS);

    public OidcSignInPage(
            OidcSettings settings, Sessions sessions, Pages pages, ConsoleAudit audit, SecureRandom random) {
        this.settings = settings;
        this.client = new OidcClient(settings);
        this.sessions = sessions;
        this.pages = pages;
        this.audit = audit;
        this.random = random;
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, ctx -> runWithLimit(ctx, this::redirectToProvider));
        routes.get(CALLBACK_PATH, ctx -> runWithLimit(ctx, this::handleCallback));
    }

    private interface Step {
        void run(Context ctx) throws IOException;
    }

    private void runWithLimit(Context ctx, Step step) {
        if (!slots.tryAcquire()) {
            throw new ServiceUnavailableResponse("Too many sign-ins are in progress. Try again in a few seconds.");
        }
        try {
            step.run(ctx);
        } catch (IOException e) {
            log.warn("Sign-in through the OIDC provider {} is unavailable: {}", settings.issuer(), e.getMessage());
            ctx.status(HttpStatus.BAD_GATEWAY);
            show(ctx, "The OIDC provider is not responding. Try again, or sign in with a password.");
        } finally {
            slots.release();
        }
    }

    private void redirectToProvider(Context ctx) throws IOException {
        SignInAttempt attempt = SignInAttempt.begin(random, NextPage.sanitize(ctx.queryParam("next")));
        URI authorizationUri = client.authorizationUri(callback(ctx), attempt);
        setCookie(ctx, attempt.cookie(), COOKIE_MAX_AGE_SECONDS);
        ctx.redirect(authorizationUri.toString(), HttpStatus.SEE_OTHER);
    }

    private void handleCallback(Context ctx) throws IOException {
        String address = ctx.req().getRemoteAddr();
        Optional<SignInAttempt> attempt = SignInAttempt.parse(Objects.requireNonNullElse(ctx.cookie(COOKIE), ""));
        setCookie(ctx, "", 0);
        if (attempt.isEmpty()) {
            ctx.status(HttpStatus.BAD_REQUEST);
            show(ctx, "Sign-in must be completed within ten minutes, in the browser where it started. Try again.");
            return;
        }
        OidcUser user;
        try {
            URI responseUri = URI.create(callback(ctx) + "?" + ctx.queryString());
            user = client.finish(callback(ctx), responseUri, attempt.get());
        } catch (OidcSignInException | IllegalArgumentException e) {
            log.warn(
                    "Refused a sign-in through the OIDC provider {} for the client at {}: {}",
                    settings.issuer(),
                    address,
                    e.getMessage());
            audit.signInRefused("", address, RefusalReason.OIDC_REFUSED);
            ctx.status(HttpStatus.UNAUTHORIZED);
            show(ctx, "Single sign-on failed. Try again, or check the gateway's log for the cause.");
            return;
        }
        String name = Sessions.OIDC_USER_PREFIX + user.name();
        Optional<Access> access = settings.roles().accessFor(user.groups());
        if (access.isEmpty()) {
            audit.signInRefused(name, address, RefusalReason.NO_ROLE);
            ctx.status(HttpStatus.FORBIDDEN);
            show(ctx, "None of your groups has access to this console. Contact an administrator.");
            return;
        }
        SessionCookie.set(ctx, sessions.begin(name, access.get()));
        log.info("{} signed in to the console from {}", name, address);
        audit.signedIn(name, address);
        // Navigate with a Refresh header instead of a redirect. This request is part of a redirect chain that began at
        // the provider's site, and browsers do not send the SameSite=Strict session cookie within such a chain.
        ctx.header("Refresh", "0; url=" + NextPage.sanitize(attempt.get().next()));
        pages.renderPlain(
                ctx,
                "Signed in",
                "signedin.jte",
                NextPage.sanitize(attempt.get().next()));
    }

    private void show(Context ctx, String refusal) {
        pages.renderPlain(ctx, "Sign in", "signin.jte", new SignInForm("/", "", refusal, true));
    }

    private static URI callback(Context ctx) {
        return URI.create(AuthFilter.ownOrigin(ctx) + CALLBACK_PATH);
    }

    /**
     * Sets the cookie that holds the sign-in attempt. The cookie uses SameSite=Lax instead of Strict, because the
     * browser must send the cookie when returning from the provider's site.
     */
    private static void setCookie(Context ctx, String value, int maxAge) {
        ctx.cookie(new Cookie(COOKIE, value, "/", maxAge, true, true, null, SameSite.LAX));
    }
}
