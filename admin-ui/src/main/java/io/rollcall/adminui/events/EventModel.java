package io.rollcall.adminui.events;

import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import java.time.Instant;

/**
 * The model of the page for a single event.
 *
 * @param now the time of rendering
 */
public record EventModel(GatewayEvent event, Instant now) {}
