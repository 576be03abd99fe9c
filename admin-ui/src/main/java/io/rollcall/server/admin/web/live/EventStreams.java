package io.rollcall.server.admin.web.live;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.Viewer;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the streams of server-sent events that prompt open console pages to refresh. {@code /api/v1/events} covers all
 * namespaces, and {@code /api/v1/namespaces/{name}/events} covers a single namespace.
 */
public record EventStreams(ChangeBroadcaster broadcaster) {

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/events", ctx -> open(ctx, Optional.empty()));
        routes.get("/api/v1/namespaces/{name}/events", ctx -> {
            String name = ctx.pathParam("name");
            if (Viewer.of(ctx).facade().summary(name).isEmpty()) {
                throw Viewer.of(ctx).notServed(name);
            }
            open(ctx, Optional.of(name));
        });
    }

    private void open(Context ctx, Optional<String> namespace) {
        EventStream stream = broadcaster.openStream(Viewer.of(ctx), namespace);
        ctx.contentType("text/event-stream; charset=utf-8");
        ctx.header("X-Accel-Buffering", "no");
        ctx.future(() -> start(stream, ctx));
    }

    /**
     * Starts the stream and returns a future for Javalin. On success the future never completes, because the stream
     * completes the request itself. Completing the future would make Javalin write to a request that may already be
     * finished.
     */
    static CompletableFuture<Void> start(EventStream stream, Context ctx) {
        try {
            stream.start(ctx.req().getAsyncContext());
            return new CompletableFuture<>();
        } catch (IOException e) {
            stream.close();
            return CompletableFuture.failedFuture(e);
        }
    }
}
