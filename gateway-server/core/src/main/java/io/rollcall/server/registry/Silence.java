package io.rollcall.server.registry;

import java.time.Instant;

/**
 * What is known about a node that is suspected or has failed. Heartbeats are not stored (D1), so without this record,
 * a restart or another gateway would show another time. It is used only for display.
 *
 * @param lastSeen the wall-clock time of the node's last heartbeat or report
 * @param wasKilled whether another node has found that this node's process had ended
 */
public record Silence(Instant lastSeen, boolean wasKilled) {}
