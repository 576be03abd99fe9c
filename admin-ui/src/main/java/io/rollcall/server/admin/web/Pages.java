package io.rollcall.server.admin.web;

import gg.jte.Content;
import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.registry.Freshness;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Renders HTML from precompiled templates. A normal page load returns the whole page. When an open page refreshes
 * itself, {@link RefreshHandler} returns only the sections ({@link Part}s) that have changed.
 */
public final class Pages {

    private final TemplateEngine templates = TemplateEngine.createPrecompiled(
            null, ContentType.Html, Pages.class.getClassLoader(), "io.rollcall.server.admin.jte");
    private final Assets assets;
    private final Subjects subjects;
    private final Freshness freshness;
    private final boolean isClustered;
    private final Duration eventInterval;
    private final RefreshHandler refreshes;

    /**
     * Creates the page renderer.
     *
     * @param eventInterval the longest time between two events of a page's stream
     * @param tick given a user's roles, returns a counter that increases whenever that user's open pages need to
     *     refresh. Each increase invalidates the pages that are cached for those roles.
     */
    public Pages(
            Assets assets,
            Subjects subjects,
            Freshness freshness,
            boolean isClustered,
            Duration eventInterval,
            ToLongFunction<RoleBindings> tick) {
        this.eventInterval = eventInterval;
        this.assets = assets;
        this.subjects = subjects;
        this.freshness = freshness;
        this.isClustered = isClustered;
        this.refreshes = new RefreshHandler(tick);
    }

    /**
     * Adds a marker header to every response to a page's refresh request, including error responses. A proxy may answer
     * such a request itself, for example with its own sign-in page. {@code live.js} uses the header to check that a
     * response came from the gateway.
     */
    public static void markRefreshes(RoutesConfig routes) {
        routes.before(ctx -> {
            if (RefreshHandler.isRefresh(ctx)) {
                ctx.header("Rollcall-Refresh", "true");
            }
        });
    }

    /**
     * Renders a page that refreshes automatically. A normal page load gets the whole page, and a refresh request gets
     * only the sections that have changed.
     */
    public void renderLive(Context ctx, Supplier<View> view) {
        renderLive(ctx, view, _ -> {});
    }

    /**
     * Like {@link #renderLive(Context, Supplier)}, but inserts a private section after the view's first section.
     *
     * <p>The view's own sections are cached and shared between users, so any secret or CSRF token must go into the
     * private section. That section is never cached, and is sent only in the response to this request. Later refreshes
     * leave it on screen unchanged.
     */
    public void renderLive(Context ctx, Supplier<View> view, String privateTemplate, Object privateModel) {
        renderLive(ctx, view, output -> templates.render(privateTemplate, privateModel, output));
    }

    private void renderLive(Context ctx, Supplier<View> view, Content privateSection) {
        if (RefreshHandler.isRefresh(ctx)) {
            refreshes.respond(ctx, () -> render(Viewer.of(ctx).facade(), view.get()));
        } else {
            RefreshHandler.RenderKey key = refreshes.key(ctx);
            View page = view.get();
            RenderedView rendered = render(Viewer.of(ctx).facade(), page);
            // Cache only the result of a GET request. The response to a submitted form can contain the user's input,
            // and the cache is shared with other users.
            if (ctx.method().equals(HandlerType.GET)) {
                refreshes.cache(key, rendered);
            }
            Map<String, Object> parameters = new HashMap<>();
            parameters.put("layout", layout(ctx, page.title(), page.active(), page.events()));
            parameters.put("navigation", rendered.navigation().content());
            parameters.put("banner", rendered.banner().content());
            parameters.put("revision", rendered.revision().content());
            parameters.put("api", rendered.api().content());
            parameters.put("content", rendered.content(privateSection));
            sendPage(ctx, parameters);
        }
    }

    /** Renders a page that does not refresh automatically, and has no entry in the navigation bar. */
    public void renderStatic(Context ctx, String title, String template, Object model) {
        renderStatic(ctx, title, "account", template, model);
    }

    /**
     * Same as {@link #renderStatic(Context, String, String, String, Object)}, but also shows the "API" menu, which
     * offers a JSON link or shell command as an alternative to the page.
     */
    public void renderStatic(
            Context ctx, String title, String active, ApiEquivalent api, String template, Object model) {
        Map<String, Object> parameters = staticPage(ctx, title, active, template, model);
        parameters.put("api", api(Viewer.of(ctx).facade(), api).content());
        sendPage(ctx, parameters);
    }

    /** Renders a page without the navigation bar, for users who are not signed in. */
    public void renderPlain(Context ctx, String title, String template, Object model) {
        Content content = output -> templates.render(template, model, output);
        Content banner = banner().content();
        ctx.html(render("plain.jte", Map.of("title", title, "assets", assets, "banner", banner, "content", content)));
    }

    void renderError(Context ctx, ErrorReport report) {
        if (PageUser.of(ctx).isPresent()) {
            renderStatic(ctx, report.heading(), "", "error.jte", report);
        } else {
            renderPlain(ctx, report.heading(), "error.jte", report);
        }
    }

    /**
     * Renders a page that does not refresh automatically. {@code active} is the key of the navigation entry to
     * highlight.
     */
    public void renderStatic(Context ctx, String title, String active, String template, Object model) {
        sendPage(ctx, staticPage(ctx, title, active, template, model));
    }

    /**
     * Returns a mutable map of the parameters that {@code layout.jte} needs to render a page that does not refresh
     * automatically.
     */
    private Map<String, Object> staticPage(Context ctx, String title, String active, String template, Object model) {
        Map<String, Object> parameters = new HashMap<>();
        parameters.put("layout", layout(ctx, title, active, ""));
        parameters.put("navigation", navigation(Viewer.of(ctx).facade(), active).content());
        parameters.put("banner", banner().content());
        parameters.put("content", (Content) output -> templates.render(template, model, output));
        return parameters;
    }

    private void sendPage(Context ctx, Map<String, Object> parameters) {
        ctx.html(FormOrigin.render(ctx, subjects, () -> render("layout.jte", parameters)));
    }

    private RenderedView render(AdminFacade facade, View view) {
        return new RenderedView(
                navigation(facade, view.active()),
                banner(),
                render(new Part("live-revision", "part/revision.jte", view.revision())),
                api(facade, view.api()),
                view.parts().stream().map(this::render).toList());
    }

    private RenderedPart navigation(AdminFacade facade, String active) {
        return render(new Part(
                "nav", "part/nav.jte", NavigationModel.of(isClustered, facade.access(), active, facade.summaries())));
    }

    /**
     * Renders the banner that warns that this gateway's state is stale. If another gateway is known to have newer
     * state, the banner is left empty. It is not needed then, because {@link StaleStateFilter} replaces every page with
     * an error page.
     */
    private RenderedPart banner() {
        return render(new Part("stale", "part/stale.jte", freshness.isBehind() ? Duration.ZERO : freshness.age()));
    }

    private RenderedPart render(Part part) {
        StringOutput output = new StringOutput();
        templates.render(part.template(), part.model(), output);
        return RenderedPart.of(part.id(), output.toString().strip());
    }

    private RenderedPart api(AdminFacade facade, ApiEquivalent api) {
        String html = render("part/api.jte", Map.of("api", api, "gateway", facade.gateway()));
        return RenderedPart.of("api-commands", html.strip());
    }

    private String render(String template, Map<String, Object> parameters) {
        StringOutput output = new StringOutput();
        templates.render(template, parameters, output);
        return output.toString();
    }

    private PageLayout layout(Context ctx, String title, String active, String events) {
        PageUser user = PageUser.of(ctx).orElseThrow();
        return new PageLayout(
                assets,
                title,
                active,
                user.displayName(),
                user.csrf(),
                events,
                eventInterval,
                Viewer.of(ctx).facade().gateway().version(),
                ctx.method().equals(HandlerType.GET));
    }
}
