package io.rollcall.client;

import java.time.Duration;
import java.time.Instant;

/**
 * The health of the gateway.
 *
 * @param status the status string that the gateway reports, normally {@code healthy}
 * @param time the current time according to the gateway's clock
 * @param version the gateway's version
 * @param age zero if the gateway's state is current, or else the time since the gateway lost contact with etcd
 */
public record Health(String status, Instant time, String version, Duration age) {}
