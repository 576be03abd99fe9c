package io.rollcall.server.admin.view;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A page of events.
 *
 * @param events the events, newest first
 * @param hasOlder whether there are older matching events
 * @param since the time back to which events were searched, or empty if the user may see no events
 */
public record EventPage(List<GatewayEvent> events, boolean hasOlder, Optional<Instant> since) {
    public EventPage {
        events = List.copyOf(events);
    }
}
