package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.events.EventRequests;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.ReportsFacade;
import io.rollcall.server.admin.viewer.Viewer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /api/v1/audit}, which accepts the same filters as the Events page, and {@code /api/v1/audit/{event}}.
 */
public final class EventApi {
    private static final int MAX_EVENTS = 10_000;

    /** The approximate size of an event in memory. */
    private static final long EVENT_BYTES = 1_024;

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/audit", ctx -> {
            ReportsFacade reports = Viewer.of(ctx).facade().reports();
            EventPage page = reports.events(EventRequests.query(ctx, MAX_EVENTS, MAX_EVENTS));
            Events envelope = new Events(
                    page.since().orElse(null),
                    page.hasOlder(),
                    reports.auditHead().orElse(null),
                    List.of());
            JsonLists.respond(
                    ctx,
                    envelope,
                    page.events(),
                    Event::of,
                    EVENT_BYTES * page.events().size());
        });
        routes.get("/api/v1/audit/{event}", ctx -> ctx.json(Event.of(EventRequests.event(ctx))));
    }

    /**
     * @param since the time back to which events were searched
     * @param auditHead the head of the latest checkpoint; null unless the user has access to all namespaces
     */
    record Events(
            @Nullable Instant since,
            boolean hasOlder,
            @Nullable String auditHead,
            List<Event> events) {}

    /** @param line the number of the record in its audit chain; null unless the user has access to all namespaces */
    record Event(
            String id,
            @Nullable Long line,
            Instant time,
            String kind,
            String namespace,
            List<String> descriptions,
            String caller,
            String from,
            String serial,
            String method,
            String reason,
            String cause,
            String message,
            String remedy,
            @Nullable Integer node,
            String origin) {
        static Event of(GatewayEvent event) {
            return new Event(
                    event.id().toString(),
                    event.line().isEmpty() ? null : event.line().getAsLong(),
                    event.time(),
                    Parameters.enumValue(event.kind()),
                    event.namespace(),
                    event.descriptions(),
                    event.caller(),
                    event.address(),
                    event.certificate(),
                    event.method(),
                    event.reason(),
                    event.cause(),
                    event.message(),
                    event.remedy(),
                    event.node().isEmpty() ? null : event.node().getAsInt(),
                    Parameters.enumValue(event.origin()));
        }
    }
}
