package io.rollcall.server.admin.event;

import com.google.common.collect.ImmutableBiMap;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventPeriod;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import java.time.LocalTime;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Parses the path and query parameters of requests for events. */
final class EventRequests {

    /** The values of the parameter {@code kind}, in the order in which the Events page offers them. */
    static final ImmutableBiMap<String, Set<EventKind>> KINDS = kinds();

    private EventRequests() {}

    private static ImmutableBiMap<String, Set<EventKind>> kinds() {
        ImmutableBiMap.Builder<String, Set<EventKind>> kinds = ImmutableBiMap.builder();
        kinds.put("activity", EventKind.ACTIVITY).put("all", EventKind.ALL);
        for (EventKind kind : EventKind.values()) {
            kinds.put(Parameters.enumValue(kind), Set.of(kind));
        }
        return kinds.buildOrThrow();
    }

    /**
     * Parses the query parameters that filter a list of events.
     *
     * @param defaults has the kinds to list if the request has neither a {@code kind} nor a {@code reason}, and says
     *     whether to list updates if it has no parameter {@code updates}
     * @param defaultSize the page size to use if the request has no {@code size} parameter
     */
    static EventQuery query(Context ctx, EventFilter defaults, int defaultSize, int maxSize) {
        Parameters parameters = new Parameters(ctx);
        int node = parameters.number("node", -1, 0, Integer.MAX_VALUE);
        String reason = parameters.text("reason");
        EventFilter filter = new EventFilter(
                Optional.of(parameters.text("namespace")).filter(name -> !name.isEmpty()),
                parameters.choice("kind", KINDS).orElse(reason.isEmpty() ? defaults.kinds() : EventKind.ALL),
                parameters.text("updates").isEmpty() ? defaults.hasUpdates() : parameters.flag("updates"),
                node < 0 ? OptionalInt.empty() : OptionalInt.of(node),
                parameters.positive("epoch"),
                reason,
                parameters.text("text"),
                new EventPeriod(
                        parameters.dateOrInstant("from", LocalTime.MIN),
                        parameters.dateOrInstant("to", LocalTime.MAX)));
        return new EventQuery(
                filter,
                Optional.empty(),
                before(parameters.text("before")),
                parameters.number("size", defaultSize, 1, maxSize),
                EventView.RECORDS);
    }

    private static Optional<EventId> before(String text) {
        Optional<EventId> id = EventId.parse(text);
        if (id.isEmpty() && !text.isEmpty()) {
            throw new BadRequestResponse("before: " + text + " (expected: the ID of an event, or the field next)");
        }
        return id;
    }

    /**
     * Returns the event whose ID is in the request path.
     *
     * @throws NotFoundResponse if the event does not exist or the user may not see it
     */
    static GatewayEvent event(Context ctx) {
        EventFacade log = new EventFacade(Viewer.of(ctx).facade());
        return EventId.parse(ctx.pathParam("event"))
                .flatMap(id -> find(log, id))
                .orElseThrow(() -> new NotFoundResponse(
                        "This event is not in this gateway's audit log. Retention may have deleted it."));
    }

    /** Like {@link #event}, but returns the later record of an action's outcome if there is one. */
    static GatewayEvent outcome(Context ctx) {
        GatewayEvent event = event(ctx);
        if (event.request().actionId().isEmpty() || !event.failure().reason().isEmpty()) {
            return event;
        }
        EventFilter sameAction = EventFilter.ALL
                .inNamespace(event.id().namespace())
                .ofKind(EventKind.ACTION)
                .withText(event.request().actionId())
                .during(new EventPeriod(
                        Optional.of(event.id().time()),
                        Optional.of(event.id().time().plus(ConsoleAudit.MAX_RUN_TIME))));
        return new EventFacade(Viewer.of(ctx).facade())
                .find(EventQuery.newest(1, sameAction)).events().stream()
                        .findFirst()
                        .orElse(event);
    }

    private static Optional<GatewayEvent> find(EventFacade log, EventId id) {
        EventQuery query = EventQuery.newest(1, EventFilter.ALL)
                .inNamespace(id.namespace())
                .olderThan(new EventId(id.namespace(), id.number() + 1));
        return log.find(query).events().stream()
                .filter(event -> event.id().equals(id))
                .findFirst();
    }
}
