package io.rollcall.adminui.events;

import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.EventQuery;
import io.rollcall.adminui.page.Parameters;
import java.util.Optional;
import java.util.OptionalInt;

/** Parses the path and query parameters of requests for events. */
public final class EventRequests {
    /** The maximum number of events in one response. */
    public static final int MAX_EVENTS = 10_000;

    private EventRequests() {}

    /**
     * Parses the event filter. {@code defaultSize} is the page size to use if the request has no {@code size}
     * parameter.
     */
    public static EventQuery query(Context ctx, int defaultSize) {
        Parameters parameters = new Parameters(ctx);
        int node = parameters.number("node", 0, 1, Integer.MAX_VALUE);
        return new EventQuery(
                Optional.empty(),
                Optional.of(parameters.text("namespace")).filter(name -> !name.isEmpty()),
                parameters.enumValue("kind", EventKind.class),
                node == 0 ? OptionalInt.empty() : OptionalInt.of(node),
                parameters.text("reason"),
                parameters.text("text"),
                parameters.number("before", Long.MAX_VALUE, 1, Long.MAX_VALUE),
                parameters.number("size", defaultSize, 1, MAX_EVENTS));
    }

    /** Returns the audit log line number in the request path, which identifies a single event. */
    public static long line(Context ctx) {
        try {
            return Long.parseLong(ctx.pathParam("line"));
        } catch (NumberFormatException e) {
            throw new NotFoundResponse("Event not found. The event ID in the URL must be an audit log line number.");
        }
    }

    /** @throws NotFoundResponse if the event does not exist or the user may not see it */
    public static GatewayEvent event(ConsoleBackend backend, long line) {
        return backend.reports().events(EventQuery.newest(1).beforeLine(line + 1)).events().stream()
                .filter(event -> event.line() == line)
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse(
                        "Event " + line + " is not available in the console. It may still be in the audit log files."));
    }
}
