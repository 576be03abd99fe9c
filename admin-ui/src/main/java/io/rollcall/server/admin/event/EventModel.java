package io.rollcall.server.admin.event;

import io.rollcall.server.admin.view.GatewayEvent;
import java.time.Instant;

/**
 * The model of the page for a single event.
 *
 * @param now the time of rendering
 */
public record EventModel(GatewayEvent event, Instant now) {}
