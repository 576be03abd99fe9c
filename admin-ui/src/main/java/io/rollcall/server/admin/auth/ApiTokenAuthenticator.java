package io.rollcall.server.admin.auth;

import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.HttpStatus;
import io.rollcall.process.Build;
import io.rollcall.server.access.https.BearerHeader;
import io.rollcall.server.access.https.ClientNetwork;
import io.rollcall.server.access.https.Problem;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.account.ApiToken;
import io.rollcall.server.admin.account.ApiTokens;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.tenant.change.Administrator;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Authenticates requests that carry an API token. Such requests need no CSRF token, because an API token, unlike a
 * cookie, is never sent automatically by a browser.
 */
public final class ApiTokenAuthenticator {
    private static final Build BUILD = Build.current();

    private final ApiTokens tokens;
    private final AdminFacade.Factory facades;
    private final Freshness freshness;
    private final ConsoleAudit audit;
    private final FailureCounter failures;

    public ApiTokenAuthenticator(
            ApiTokens tokens, AdminFacade.Factory facades, Freshness freshness, ConsoleAudit audit, Ticker ticker) {
        this.tokens = tokens;
        this.facades = facades;
        this.freshness = freshness;
        this.audit = audit;
        this.failures = new FailureCounter(ticker, SignInLimiter.FREE_ATTEMPTS_PER_NETWORK);
    }

    /**
     * Verifies the API token and attaches a {@link Viewer} to the request. The viewer has the token's name and roles.
     * Refuses the request if the token is invalid.
     */
    void authenticate(Context ctx, String secret) {
        List<Change> conditions = tokens.conditions(secret);
        Optional<ApiToken> found = tokens.find(secret);
        if (found.isPresent()) {
            ApiToken token = found.get();
            tokens.recordUse(secret);
            ctx.header("Rollcall-Version", BUILD.version());
            BUILD.commit().ifPresent(commit -> ctx.header("Rollcall-Commit", commit));
            if (tokens.expiresSoon(token)) {
                ctx.header(
                        "Rollcall-Token-Expires",
                        token.end().truncatedTo(ChronoUnit.SECONDS).toString());
            }
            Administrator caller = new Administrator(
                    token.createdBy().token(token.userName(), token.id()),
                    conditions,
                    token.owner().isGateway() ? null : token.createdBy().name(),
                    Sessions.isOidcUser(token.owner().name()) ? token.owner().displayName() : null);
            // The viewer's event streams are closed after any change to the token, including a change to its roles.
            new Viewer(
                            caller,
                            facades.forRoles(token.access()),
                            () -> tokens.find(secret).equals(found))
                    .attachTo(ctx);
        } else {
            ctx.header(Header.WWW_AUTHENTICATE, "Bearer");
            Problem.json(ctx, recordFailure(ctx), "This API token is unknown, has expired or was revoked.");
            ctx.skipRemainingHandlers();
        }
    }

    /**
     * Returns the roles of an API token, with each team role expanded to the team's namespaces. Returns empty if the
     * secret is not valid. Also returns empty while other gateways have newer state than this one, because the token
     * may have been removed at another gateway (I2).
     */
    public Optional<RoleBindings> accessOf(String secret) {
        Optional<ApiToken> found = tokens.find(secret).filter(_ -> !freshness.isBehind());
        found.ifPresent(_ -> tokens.recordUse(secret));
        return found.map(token -> facades.forRoles(token.access()).access());
    }

    /**
     * Records a request with an invalid token in the failure count and the audit log. Returns the status for the
     * response: 401, or 429 if the client's network has presented too many invalid tokens.
     *
     * <p>This limit never applies to requests with a valid token. Otherwise, one client with an expired token could
     * lock out all other clients at the same address.
     */
    public HttpStatus recordFailure(Context ctx) {
        String address = ctx.req().getRemoteAddr();
        // Name a token that has ended, so that an administrator can find the job that still uses it.
        String caller = BearerHeader.token(ctx.header(Header.AUTHORIZATION))
                .flatMap(tokens::userNameOf)
                .orElse("");
        Optional<Duration> wait = failures.attempt(ClientNetwork.of(address));
        if (wait.isEmpty()) {
            audit.signInRefused(new Sender(caller, address), RefusalReason.UNKNOWN_TOKEN);
            return HttpStatus.UNAUTHORIZED;
        }
        audit.signInRefused(new Sender(caller, address), RefusalReason.TOO_MANY_ATTEMPTS);
        ctx.header("Retry-After", Long.toString(FailureCounter.seconds(wait.get())));
        return HttpStatus.TOO_MANY_REQUESTS;
    }
}
