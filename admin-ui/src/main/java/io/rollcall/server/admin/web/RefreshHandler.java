package io.rollcall.server.admin.web;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.javalin.http.ContentType;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.Header;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.zip.GZIPOutputStream;

/**
 * Responds to refresh requests from open pages. A page consists of sections called parts. The browser sends the hashes
 * of the parts that it shows, and the response contains only the parts that have changed.
 *
 * <pre>
 *   refresh request ──► rendered page ──────────────────► compressed changed parts ──► response
 *                       cached by URL, roles and tick     cached by set of parts
 * </pre>
 *
 * <p>The tick is a counter that increases whenever open pages are signaled to refresh. All browsers refresh right after
 * the same signal, so one rendering per tick serves all users who have the same roles. The cached page cannot miss a
 * signaled change, because the page is rendered after the tick has increased. Thread-safe.
 */
final class RefreshHandler {

    /**
     * The maximum size of each of the two caches below. Rendered pages are measured in characters, and compressed
     * responses in bytes.
     */
    private static final long MAX_CACHE_WEIGHT = 8L << 20;

    /** The request header with the space-separated hashes of the page sections that the browser currently shows. */
    private static final String SHOWN_PARTS_HEADER = "Shown-Parts";

    private final Cache<RenderKey, RenderedView> rendered = newCache()
            .weigher((RenderKey renderKey, RenderedView view) -> renderKey.url().length() + view.length())
            .build();
    private final Cache<ResponseKey, byte[]> compressed = newCache()
            .weigher((ResponseKey responseKey, byte[] bytes) ->
                    responseKey.renderKey().url().length() + bytes.length)
            .build();
    private final ToLongFunction<RoleBindings> tick;

    /** @param tick returns a number that increases whenever the pages of users with the given roles need to refresh */
    RefreshHandler(ToLongFunction<RoleBindings> tick) {
        this.tick = tick;
    }

    /**
     * The cache key of a rendered page: the user's roles, the path with its query string, and the tick (the count of
     * refresh signals so far).
     */
    record RenderKey(RoleBindings access, String url, long tick) {}

    /**
     * The cache key of a compressed response: the key of the rendered page, and the hashes of the page sections that
     * the response includes.
     */
    private record ResponseKey(RenderKey renderKey, List<String> hashes) {}

    /**
     * Returns a builder for a cache whose entries expire soon. The cache keys include the number of refresh signals
     * that have been sent to open pages, so an entry is never read again after the next signal. Without expiry, such
     * entries would occupy memory until the cache is full.
     */
    private static Caffeine<Object, Object> newCache() {
        return Caffeine.newBuilder()
                .maximumWeight(MAX_CACHE_WEIGHT)
                .expireAfterWrite(Duration.ofSeconds(15))
                .scheduler(Scheduler.systemScheduler());
    }

    /** Returns whether the request is a refresh of an open page rather than a full page load. */
    static boolean isRefresh(Context ctx) {
        return ctx.method().equals(HandlerType.GET) && "true".equals(ctx.header("Rollcall-Refresh"));
    }

    /**
     * Returns the cache key of the requested page. The key includes the tick, a counter that increases whenever a
     * change requires open pages to refresh.
     *
     * <p>Call this method before reading the page's data. If the data were read first, a change could happen between
     * the two steps. The old data would then be cached under the new tick, and browsers would receive an outdated page.
     */
    RenderKey key(Context ctx) {
        RoleBindings access = Viewer.of(ctx).access();
        return new RenderKey(access, ctx.path() + "?" + ctx.queryString(), tick.applyAsLong(access));
    }

    /**
     * Caches a page that was rendered for a full page load. The browser requests a refresh as soon as that page has
     * opened its event stream, and the cache entry saves rendering the page again. The entry also replaces any earlier
     * rendering with the same key, from which the refresh would get older content than the browser already shows.
     */
    void cache(RenderKey key, RenderedView view) {
        rendered.put(key, view);
    }

    void respond(Context ctx, Supplier<RenderedView> view) {
        RenderKey renderKey = key(ctx);
        String shown = ctx.header(SHOWN_PARTS_HEADER);
        Set<String> hashes = shown == null ? Set.of() : Set.copyOf(List.of(shown.split(" ")));
        List<RenderedPart> changed = rendered.get(renderKey, _ -> view.get()).without(hashes);
        ctx.contentType(ContentType.TEXT_HTML);
        String accepted = ctx.header(Header.ACCEPT_ENCODING);
        if (accepted != null && accepted.contains("gzip")) {
            ResponseKey responseKey = new ResponseKey(
                    renderKey, changed.stream().map(RenderedPart::hash).toList());
            // Setting this header stops Javalin from compressing the body again.
            ctx.header(Header.CONTENT_ENCODING, "gzip");
            ctx.result(compressed.get(responseKey, _ -> gzip(RenderedPart.replacements(changed))));
        } else {
            ctx.result(RenderedPart.replacements(changed));
        }
    }

    private static byte[] gzip(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("in-memory compression failed", e);
        }
        return bytes.toByteArray();
    }
}
