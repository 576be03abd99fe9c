package io.rollcall.server.admin.view;

import java.time.Instant;

/**
 * The current leader.
 *
 * @param since the time at which this leader was first reported
 */
public record LeaderView(int nodeId, String address, Instant since) {}
