package io.rollcall.server.admin.auth;

import io.javalin.http.Context;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.Tenants;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The session of one signed-in browser. This record is stored as JSON, so renaming a component changes the stored
 * format.
 *
 * @param id the SHA-256 hash of the session cookie's value; the gateway does not store the value itself
 * @param csrf the CSRF token (256 random bits) that every form must submit
 * @param version the version that the user's account had at sign-in; every change to an account gives it a new version.
 *     For an OIDC user, this is the hash of the OIDC settings instead. The session becomes invalid when the account's
 *     version or that hash changes.
 * @param isPasswordDue whether the user must change a one-time password before doing anything else
 * @param oidc the details of the OIDC sign-in, or null if the user signed in with a password
 */
public record BrowserSession(
        String id,
        String user,
        String csrf,
        RoleBindings access,
        String version,
        boolean isPasswordDue,
        @Nullable Oidc oidc) {

    private static final String ATTRIBUTE = "rollcall.session";

    /**
     * The details of an OIDC sign-in.
     *
     * @param browser a random ID that the concurrent sign-in attempts of one browser share. If the user also signs in
     *     from another tab, this ID identifies the session that the new one replaces.
     * @param signOutUrl the URL that ends the user's session at the provider, or null if the provider has none. It
     *     contains the ID token, which the store therefore holds too.
     */
    public record Oidc(
            String displayName, String browser, @Nullable String signOutUrl) {
        /** Omits the sign-out URL, which contains the ID token. */
        @Override
        public String toString() {
            return "Oidc[" + displayName + "]";
        }
    }

    /** Returns the session that {@link AuthFilter} found for this request. */
    static BrowserSession of(Context ctx) {
        return Objects.requireNonNull(ctx.attribute(ATTRIBUTE), "no session is attached to this request");
    }

    /** Returns whether the user signs in with a console password instead of through the OIDC provider. */
    boolean hasPassword() {
        return !user.startsWith(Sessions.OIDC_USER_PREFIX);
    }

    /** Returns this session's user as the sender of a request, for the audit log. */
    Sender asSender(Context ctx) {
        return new Sender(user, hasPassword() ? null : displayName(), ctx.req().getRemoteAddr());
    }

    /** Returns the name to show to the user. Only {@link #user} identifies the user. */
    String displayName() {
        return oidc == null ? user : oidc.displayName();
    }

    Optional<String> providerSignOutUrl() {
        return Optional.ofNullable(oidc).map(Oidc::signOutUrl);
    }

    boolean isFromBrowser(String browser) {
        return oidc != null && oidc.browser().equals(browser);
    }

    static boolean isPresent(Context ctx) {
        return ctx.attribute(ATTRIBUTE) != null;
    }

    BrowserSession withoutRoleIn(String namespace) {
        return new BrowserSession(id, user, csrf, access.without(namespace), version, isPasswordDue, oidc);
    }

    void attachTo(Context ctx) {
        ctx.attribute(ATTRIBUTE, this);
    }

    /** Omits the session ID and the CSRF token, so that they cannot end up in a log. */
    @Override
    public String toString() {
        return "Session[" + user + "]";
    }

    Requester caller(Tenants tenants) {
        return access.caller(user, tenants);
    }
}
