package io.rollcall.server.admin.view;

import java.time.Instant;
import java.util.List;

/**
 * The recorded heartbeats of a node.
 *
 * @param since the time at which recording began
 * @param times the arrival times, oldest first
 */
public record Heartbeats(Instant since, List<Instant> times) {}
