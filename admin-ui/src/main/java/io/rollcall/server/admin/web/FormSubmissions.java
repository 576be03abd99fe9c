package io.rollcall.server.admin.web;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.Header;
import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.Problem;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.Secrets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes a form act only once. Each rendered form has a random ID, which this gateway remembers when the form is
 * submitted. A repeat, such as a reload of the response, gets a page that says so. The first response is not kept,
 * because it may show a secret. A request without an ID is not checked. Thread-safe.
 */
public final class FormSubmissions {
    private static final String FIELD = "form_id";
    private static final String CLAIMED = "rollcall.form";
    private static final String USED = "rollcall.form.used";
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int ID_LENGTH = newId().length();

    private final Pages pages;

    /** The page that shows the result of each submitted form. */
    private final Cache<Key, String> submitted = Caffeine.newBuilder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofHours(12))
            .build();

    private record Key(String user, String id) {}

    /**
     * The model of the page for a repeat.
     *
     * @param result the path of the page that shows the present state
     * @param secretAdvice how to replace the secret that the first response has shown, or empty if it had none
     */
    public record Repeat(String result, String secretAdvice) {}

    public FormSubmissions(Pages pages) {
        this.pages = pages;
    }

    /** Returns the ID for a form that is being rendered. */
    public static String newId() {
        return Secrets.generate(RANDOM);
    }

    /** Register this filter after the authentication, so that only signed-in users can fill its memory. */
    public void register(RoutesConfig routes) {
        routes.before(this::claim);
        routes.after(this::recordResult);
    }

    private void claim(Context ctx) {
        Optional<PageUser> user = PageUser.of(ctx);
        if (!ctx.method().equals(HandlerType.POST) || Problem.isJson(ctx) || user.isEmpty()) {
            return;
        }
        String id = Parameters.formValue(ctx, FIELD);
        if (id.length() != ID_LENGTH) {
            return;
        }
        Key key = new Key(user.get().user(), id);
        String result = submitted.asMap().putIfAbsent(key, listOf(ctx));
        if (result == null) {
            ctx.attribute(CLAIMED, key);
        } else {
            ctx.status(HttpStatus.CONFLICT).skipRemainingHandlers();
            pages.renderStatic(
                    ctx, "Already submitted", "", "repeat.jte", new Repeat(result, secretAdvice(ctx.path())));
        }
    }

    /** Records that the request has made a change, or may have made one. */
    static void markUsed(Context ctx) {
        ctx.attribute(USED, true);
    }

    private void recordResult(Context ctx) {
        Key key = ctx.attribute(CLAIMED);
        if (key == null) {
            return;
        }
        String redirect = ctx.res().getHeader(Header.LOCATION);
        if (ctx.status().isClientError() || (ctx.status().isServerError() && ctx.attribute(USED) == null)) {
            submitted.invalidate(key); // The form has changed nothing, so the user may submit it again.
        } else if (redirect != null) {
            submitted.put(key, redirect.replaceFirst("#.*", "")); // A fragment would repeat a message of success.
        }
    }

    /** Returns the page that lists what the form has changed, for a response that is no redirect. */
    private static String listOf(Context ctx) {
        String namespace = Parameters.formValue(ctx, "namespace");
        if (ctx.path().equals("/connect") && NamespaceName.parse(namespace).isPresent()) {
            return EnrollmentLinks.tokens(namespace);
        }
        if (ctx.path().startsWith("/api-tokens")) {
            return "/api-tokens";
        }
        return ctx.path().startsWith("/accounts") || ctx.path().startsWith("/oidc-users") ? "/accounts" : "/";
    }

    private static String secretAdvice(String path) {
        if (path.equals("/connect") || path.matches("/api-tokens(/team|/personal)?")) {
            return "A token is shown only once. If you did not copy it, revoke it and create another.";
        }
        return path.matches("/accounts(/[^/]+/password)?")
                ? "A one-time password is shown only once. If you did not copy it, reset the account's password again."
                : "";
    }
}
