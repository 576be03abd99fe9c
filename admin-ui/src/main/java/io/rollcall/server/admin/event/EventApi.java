package io.rollcall.server.admin.event;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.rollcall.admin.EventTypes.Event;
import io.rollcall.admin.EventTypes.EventList;
import io.rollcall.admin.EventTypes.Repeats;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.JsonLists;
import java.util.List;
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
            EventQuery query = EventRequests.query(ctx, EventKind.ALL, MAX_EVENTS, MAX_EVENTS)
                    .as(new Parameters(ctx).enumValue("view", EventView.class).orElse(EventView.RECORDS));
            if (query.period().isReversed()) {
                throw new BadRequestResponse("to: " + query.period().to().orElseThrow()
                        + " (expected: a time that is not earlier than from)");
            }
            String head = log.auditHead().orElse(null);
            if (new Parameters(ctx).flag("fold")) {
                FoldedEvents page = log.folded(query);
                EventList envelope =
                        new EventList(page.since().orElse(null), page.next().isPresent(), head, List.of());
                long events = page.rows().stream()
                        .mapToLong(row -> row.events().size())
                        .sum();
                JsonLists.respond(ctx, envelope, page.rows(), EventApi::json, EVENT_BYTES * events);
            } else {
                EventPage page = log.find(query);
                EventList envelope = new EventList(page.since().orElse(null), page.hasOlder(), head, List.of());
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

    private static Event json(FoldedEvents.Row row) {
        int count = row.events().size();
        return json(
                row.newest(),
                count == 1 ? null : new Repeats(count, row.oldest().time()));
    }

    private static Event json(GatewayEvent event, @Nullable Repeats repeats) {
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
                event.actionId(),
                event.nodes(),
                Parameters.enumValue(event.origin()),
                repeats);
    }
}
