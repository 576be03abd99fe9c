package io.rollcall.server.registry.health;

import java.time.Instant;

/**
 * A node that keeps failing and recovering (H1).
 *
 * @param isRestartLoop whether its latest failure was a crash. Otherwise, it was unready or suspected
 * @param failure the message with which it reported that crash, or empty. Show it only as a quotation
 * @param since when it failed for the first time
 * @param until when it stops counting as flapping, even if the namespace does not change
 */
public record FlappingNode(int id, boolean isRestartLoop, String failure, Instant since, Instant until) {}
