package io.rollcall.adminui.accounts;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.javalin.http.NotFoundResponse;
import io.rollcall.adminui.AccountChange;
import io.rollcall.adminui.page.ApiEquivalent;
import io.rollcall.adminui.page.AuditedActions;
import io.rollcall.adminui.page.FormVersion;
import io.rollcall.adminui.page.PageUser;
import io.rollcall.adminui.page.Pages;
import io.rollcall.adminui.page.Parameters;
import io.rollcall.adminui.viewer.Access;
import io.rollcall.adminui.viewer.Viewer;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves {@code /tokens}, the page for managing API tokens. It requires the administrator role in all namespaces. */
public final class TokensPage {

    private static final String PATH = "/tokens";
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");
    private static final Pattern DAYS = Pattern.compile("[0-9]{1,3}");
    private static final int MAX_DAYS = 366;
    private static final String DEFAULT_DAYS = "90";

    private final ApiTokens tokens;
    private final Pages pages;
    private final AuditedActions actions;
    private final Clock clock;

    public TokensPage(ApiTokens tokens, Pages pages, AuditedActions actions, Clock clock) {
        this.tokens = tokens;
        this.pages = pages;
        this.actions = actions;
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.before(PATH, actions::requireAccountManager);
        routes.before(PATH + "/*", actions::requireAccountManager);
        routes.get(PATH, ctx -> show(ctx, null, "", DEFAULT_DAYS, AccessFields.DEFAULTS, ""));
        routes.post(PATH, this::create);
        routes.post(PATH + "/{token}/remove", this::remove);
    }

    private void create(Context ctx) {
        String name = Parameters.formValue(ctx, "token").toLowerCase(Locale.ROOT);
        String days = Parameters.formValue(ctx, "days");
        AccessFields fields = AccessFields.from(ctx);
        try {
            requireAvailableName(name);
            Duration lifetime = parseLifetime(days);
            Access access = fields.toAccess();
            String details = name + ": " + access.describe() + " for " + lifetime.toDays() + " days";
            String token = actions.execute(
                    ctx,
                    AccountChange.CREATE_API_TOKEN.action(details),
                    () -> tokens.create(name, access, lifetime, Viewer.actor(ctx)));
            show(ctx, new IssuedSecret(name, token), "", DEFAULT_DAYS, AccessFields.DEFAULTS, "");
        } catch (IllegalArgumentException e) {
            ctx.status(HttpStatus.UNPROCESSABLE_CONTENT);
            show(ctx, null, name, days, fields, String.valueOf(e.getMessage()));
        }
    }

    private void requireAvailableName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("A token name must have 1 to 64 characters (letters, digits and . _ -)"
                    + " and start with a letter or digit.");
        }
        if (tokens.isTaken(name)) {
            throw new IllegalArgumentException("A token named " + name + " already exists.");
        }
    }

    private static Duration parseLifetime(String days) {
        int count = DAYS.matcher(days).matches() ? Integer.parseInt(days) : 0;
        if (count < 1 || count > MAX_DAYS) {
            throw new IllegalArgumentException("The token lifetime must be 1 to " + MAX_DAYS + " days.");
        }
        return Duration.ofDays(count);
    }

    private void remove(Context ctx) {
        String name = ctx.pathParam("token");
        ApiToken token = tokens.named(name).stream()
                .filter(candidate -> !FormVersion.isStale(ctx, candidate.version()))
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse("This API token has already been removed."));
        actions.execute(ctx, AccountChange.REMOVE_API_TOKEN.action(name), () -> {
            tokens.remove(token, Viewer.actor(ctx));
            return name;
        });
        ctx.redirect(PATH, HttpStatus.SEE_OTHER);
    }

    private void show(
            Context ctx, @Nullable IssuedSecret issued, String name, String days, AccessFields access, String refusal) {
        String csrf = PageUser.of(ctx).orElseThrow().csrf();
        pages.renderStatic(
                ctx,
                "API tokens",
                new ApiEquivalent("/api/v1/tokens"),
                "tokens.jte",
                new TokensModel(csrf, tokens.all(), clock.instant(), issued, name, days, access, refusal));
    }
}
