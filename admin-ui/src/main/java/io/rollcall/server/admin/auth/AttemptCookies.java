package io.rollcall.server.admin.auth;

import io.javalin.http.Context;
import io.javalin.http.Cookie;
import io.javalin.http.SameSite;
import io.rollcall.server.admin.auth.oidc.SignInAttempt;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps each OIDC sign-in attempt in its own signed cookie, so that several tabs can sign in concurrently. The cookies
 * use SameSite=Lax instead of Strict, because the browser must send them when it returns from the provider's site.
 */
public final class AttemptCookies {

    private static final String PREFIX = "__Host-rollcall-oidc-";
    private static final int STATE_CHARACTERS_IN_NAME = 8;
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    /**
     * The maximum number of cookies for unfinished sign-ins in one browser. Each cookie takes up to 1 KiB, and the
     * server refuses a request whose headers exceed 8 KiB.
     */
    private static final int MAX_ATTEMPTS = 5;

    private final CookieSigner signer;
    private final SecureRandom random;
    private final Clock clock;

    /** @throws IOException if the store is unreadable or corrupt */
    public AttemptCookies(RecordStore store, SecureRandom random, Clock clock) throws IOException {
        this.signer = new CookieSigner(store, random);
        this.random = random;
        this.clock = clock;
    }

    /**
     * Creates an OIDC sign-in attempt for the browser that sent the request. This method sets no cookie, so the caller
     * must then pass the attempt to {@link #add}.
     */
    SignInAttempt begin(Context ctx, String next) {
        String browser =
                pending(ctx).stream().map(SignInAttempt::browser).findFirst().orElseGet(() -> Secrets.generate(random));
        return SignInAttempt.begin(random, browser, clock.instant(), next);
    }

    /** Sets the attempt's cookie, and deletes the oldest cookies if the browser has too many. */
    void add(Context ctx, SignInAttempt attempt) {
        write(ctx, attempt, signer.sign(encode(attempt)), LIFETIME);
        pending(ctx).stream().skip(MAX_ATTEMPTS - 1).forEach(old -> remove(ctx, old));
    }

    /** Returns the attempt that the request's {@code state} parameter names, if the browser has its cookie. */
    Optional<SignInAttempt> find(Context ctx) {
        String state = ctx.queryParam("state");
        return pending(ctx).stream()
                .filter(attempt -> attempt.state().equals(state))
                .findFirst();
    }

    void remove(Context ctx, SignInAttempt attempt) {
        write(ctx, attempt, "", Duration.ZERO);
    }

    /** Returns the authentic, unexpired attempts in the request's cookies, newest first. */
    private List<SignInAttempt> pending(Context ctx) {
        Instant oldest = clock.instant().minus(LIFETIME);
        return ctx.cookieMap().entrySet().stream()
                .filter(cookie -> cookie.getKey().startsWith(PREFIX))
                .flatMap(cookie -> signer.verify(cookie.getValue()).stream())
                .map(AttemptCookies::decode)
                .filter(attempt -> attempt.began().isAfter(oldest))
                .sorted(Comparator.comparing(SignInAttempt::began).reversed())
                .toList();
    }

    /** Joins the attempt's fields with dots. That is unambiguous, because only the last field can contain a dot. */
    private static String encode(SignInAttempt attempt) {
        String began = Long.toString(attempt.began().toEpochMilli());
        return String.join(
                ".", attempt.state(), attempt.nonce(), attempt.verifier(), attempt.browser(), began, attempt.next());
    }

    private static SignInAttempt decode(String value) {
        String[] fields = value.split("\\.", 6);
        Instant began = Instant.ofEpochMilli(Long.parseLong(fields[4]));
        return new SignInAttempt(fields[0], fields[1], fields[2], fields[3], began, fields[5]);
    }

    private static void write(Context ctx, SignInAttempt attempt, String value, Duration maxAge) {
        String name = PREFIX + attempt.state().substring(0, STATE_CHARACTERS_IN_NAME);
        ctx.cookie(new Cookie(name, value, "/", (int) maxAge.toSeconds(), true, true, null, SameSite.LAX));
    }
}
