package io.rollcall.adminui.signin;

import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.HttpStatus;
import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.adminui.ConsoleAudit.RefusalReason;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.accounts.ApiToken;
import io.rollcall.adminui.accounts.ApiTokens;
import io.rollcall.adminui.page.Problem;
import io.rollcall.adminui.viewer.Viewer;
import java.util.Optional;

/**
 * Authenticates requests that carry an API token. Such requests need no CSRF token, because an API token, unlike a
 * cookie, is never sent automatically by a browser.
 */
public final class ApiTokenAuthenticator {

    private final ApiTokens tokens;
    private final ConsoleBackend gateway;
    private final ConsoleAudit audit;

    public ApiTokenAuthenticator(ApiTokens tokens, ConsoleBackend gateway, ConsoleAudit audit) {
        this.tokens = tokens;
        this.gateway = gateway;
        this.audit = audit;
    }

    /**
     * Verifies the API token and attaches a {@link Viewer} to the request. The viewer has the token's name and roles.
     * Responds with 401 if the token is invalid.
     */
    void authenticate(Context ctx, String secret) {
        Optional<ApiToken> found = tokens.find(secret);
        if (found.isPresent()) {
            ApiToken token = found.get();
            Viewer.of(userName(token), token.access(), gateway, () -> tokens.find(secret)
                            .isPresent())
                    .attachTo(ctx);
        } else {
            audit.signInRefused("", ctx.req().getRemoteAddr(), RefusalReason.UNKNOWN_TOKEN);
            ctx.header(Header.WWW_AUTHENTICATE, "Bearer");
            Problem.json(ctx, HttpStatus.UNAUTHORIZED, "This API token is unknown or has expired.");
            ctx.skipRemainingHandlers();
        }
    }

    /** Returns the name that stands for the token where a user's name is expected. */
    static String userName(ApiToken token) {
        return "token/" + token.name();
    }
}
