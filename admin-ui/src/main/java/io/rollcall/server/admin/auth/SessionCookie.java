package io.rollcall.server.admin.auth;

import io.javalin.http.Context;
import io.javalin.http.Cookie;
import io.javalin.http.SameSite;
import io.rollcall.server.admin.account.Account;
import io.rollcall.server.base.system.Secrets;
import org.jspecify.annotations.Nullable;

/**
 * The cookie that identifies a session. The {@code __Host-} prefix in the name prevents other hosts from setting the
 * cookie.
 *
 * <p>With {@code SameSite=Lax}, a browser also sends the cookie when the user follows a link from another site, such
 * as a chat or an alert. No GET request may therefore change anything, which {@code RoleMatrixTest} checks.
 */
final class SessionCookie {

    static final String NAME = "__Host-rollcall";

    private static final int UNTIL_BROWSER_CLOSES = -1;
    private static final int EXPIRE_IMMEDIATELY = 0;

    private SessionCookie() {}

    static @Nullable String read(Context ctx) {
        return ctx.cookie(NAME);
    }

    /** @param value the cookie value returned by {@link Sessions#begin} */
    static void set(Context ctx, String value) {
        write(ctx, value, UNTIL_BROWSER_CLOSES);
    }

    /** Sets the cookie of a session that began with an account's password, and the matching {@link DeviceCookie}. */
    static void set(Context ctx, String value, Account account) {
        set(ctx, value);
        DeviceCookie.set(ctx, account, Secrets.fingerprint("device " + value));
    }

    static void clear(Context ctx) {
        write(ctx, "", EXPIRE_IMMEDIATELY);
    }

    private static void write(Context ctx, String value, int maxAge) {
        ctx.cookie(new Cookie(NAME, value, "/", maxAge, true, true, null, SameSite.LAX));
    }
}
