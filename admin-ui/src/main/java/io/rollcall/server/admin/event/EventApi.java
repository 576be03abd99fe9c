package io.rollcall.server.admin.event;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.admin.EventTypes.Event;
import io.rollcall.admin.EventTypes.EventList;
import io.rollcall.admin.EventTypes.Repeats;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventPeriod;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.JsonLists;
import io.rollcall.server.base.logging.GatewayLog;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /api/v1/audit}, which accepts the same filters as the Events page, and {@code /api/v1/audit/{event}}.
 * Unlike the page, it by default lists every record and does not combine repeated events, so that a program misses no
 * event.
 */
public final class EventApi {
    private static final int MAX_EVENTS = 10_000;

    /** The approximate size of an event in memory. */
    private static final long EVENT_BYTES = 1_024;

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/audit", ctx -> {
            EventFacade log = new EventFacade(Viewer.of(ctx).facade());
            EventQuery query = EventRequests.query(ctx, EventFilter.ALL, MAX_EVENTS, MAX_EVENTS)
                    .as(new Parameters(ctx).enumValue("view", EventView.class).orElse(EventView.RECORDS));
            EventPeriod period = query.filter().period();
            if (period.isReversed()) {
                throw new BadRequestResponse(
                        "to: " + period.to().orElseThrow() + " (expected: a time that is not earlier than from)");
            }
            String head = log.auditHead().orElse(null);
            if (new Parameters(ctx).flag("fold")) {
                FoldedEvents page = log.folded(query);
                EventList envelope = envelope(page.coverage(), page.next(), page.rows(), head);
                long events = page.rows().stream()
                        .mapToLong(row -> row.events().size())
                        .sum();
                JsonLists.respond(ctx, envelope, page.rows(), EventApi::json, EVENT_BYTES * events);
            } else {
                EventPage page = log.find(query);
                EventList envelope = envelope(page.coverage(), page.next(), page.events(), head);
                JsonLists.respond(
                        ctx,
                        envelope,
                        page.events(),
                        event -> json(event, null),
                        EVENT_BYTES * page.events().size());
            }
        });
        routes.get("/api/v1/audit/{event}", ctx -> ctx.json(json(EventRequests.event(ctx), null)));
    }

    /**
     * A program may continue from the last event instead of from {@code next}. An empty page has no such event, so it
     * never claims to have older ones.
     */
    private static EventList envelope(
            EventPage.Coverage coverage, Optional<EventId> next, List<?> events, @Nullable String head) {
        if (coverage.stop() == EventPage.Stop.UNREADABLE) {
            throw new ServiceUnavailableResponse(
                    "The audit log cannot be read. For the cause, read " + GatewayLog.LOCATION + ".");
        }
        return new EventList(
                coverage.since().orElse(null),
                coverage.sharedSince().orElse(null),
                next.isPresent() && !events.isEmpty(),
                next.map(EventId::toString).orElse(null),
                head,
                List.of());
    }

    private static Event json(FoldedEvents.Row row) {
        int count = row.events().size();
        return json(
                row.newest(),
                count == 1 ? null : new Repeats(count, row.oldest().time(), row.isCutOff() ? true : null));
    }

    private static Event json(GatewayEvent event, @Nullable Repeats repeats) {
        return new Event(
                event.id().toString(),
                event.source().line().isEmpty() ? null : event.source().line().getAsLong(),
                event.time(),
                Parameters.enumValue(event.kind()),
                event.namespace(),
                event.details().descriptions(),
                event.request().caller(),
                event.request().address(),
                event.request().certificate(),
                event.request().method(),
                event.failure().reason(),
                event.failure().cause(),
                event.details().message(),
                event.failure().remedy(),
                event.request().actionId(),
                event.details().nodes(),
                Parameters.enumValue(event.source().origin()),
                event.change()
                        .map(change -> Parameters.enumValue(change.cause()))
                        .orElse(null),
                repeats);
    }
}
