package io.rollcall.adminui.events;

import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import java.time.Instant;

/**
 * The model of the page for a single event.
 *
 * @param revision the sum of the revisions of all namespaces, which the browser uses to detect that the page is stale
 * @param now the time of rendering
 */
public record EventModel(GatewayEvent event, long revision, Instant now) {}
