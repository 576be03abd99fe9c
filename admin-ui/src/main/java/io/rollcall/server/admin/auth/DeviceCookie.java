package io.rollcall.server.admin.auth;

import io.javalin.http.Context;
import io.javalin.http.Cookie;
import io.javalin.http.SameSite;
import io.rollcall.server.admin.account.Account;
import io.rollcall.server.base.system.Secrets;
import java.time.Duration;
import java.util.Optional;

/**
 * A cookie that proves that a browser has signed in to an account before (OWASP, "Slow Down Online Guessing Attacks
 * with Device Cookies"). The failed sign-ins of such a browser are counted separately from those of its IP address, so
 * an attacker behind the same proxy or NAT cannot lock the user out. The cookie grants no access.
 *
 * <p>The cookie's value is an ID followed by an HMAC of that ID. The HMAC key is the account's password hash, so the
 * cookie works at every gateway until the password changes.
 */
final class DeviceCookie {
    private static final String NAME = "__Host-rollcall-device";
    private static final int MAX_AGE_SECONDS = (int) Duration.ofDays(365).toSeconds();

    private DeviceCookie() {}

    /** @param id a unique value without dots */
    static void set(Context ctx, Account account, String id) {
        ctx.cookie(new Cookie(NAME, sign(account, id), "/", MAX_AGE_SECONDS, true, true, null, SameSite.STRICT));
    }

    /** Returns the cookie's ID, or empty if the request has no valid cookie for this account. */
    static Optional<String> read(Context ctx, Account account) {
        String value = ctx.cookie(NAME);
        if (value == null) {
            return Optional.empty();
        }
        String id = value.split("\\.", 2)[0];
        return Secrets.isEqual(sign(account, id), value) ? Optional.of(id) : Optional.empty();
    }

    private static String sign(Account account, String id) {
        return id + "." + Secrets.hmac(account.password(), id);
    }
}
