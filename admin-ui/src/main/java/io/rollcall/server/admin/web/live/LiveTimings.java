package io.rollcall.server.admin.web.live;

import java.time.Duration;

/**
 * The limits and intervals for the server-sent events that keep open console pages up to date.
 *
 * @param maxStreams the maximum number of streams that all tenants together may have open
 * @param tickInterval the period over which changes are batched into one event
 * @param minEventInterval the minimum interval between two change events sent to a page, so that the page stays
 *     readable while a namespace changes constantly
 * @param ageRefreshInterval the interval at which pages refresh without a change, to keep relative times such as "6.2 s
 *     ago" accurate
 * @param pingInterval the interval at which an idle stream is sent a "ping" event, to keep proxy connections open and
 *     detect dead sockets. {@code live.js} replaces a stream that has been silent for three such intervals.
 */
public record LiveTimings(
        int maxStreams,
        Duration tickInterval,
        Duration minEventInterval,
        Duration ageRefreshInterval,
        Duration pingInterval) {

    /** Returns the limits and intervals used in production. */
    public static LiveTimings defaults() {
        return new LiveTimings(
                400, Duration.ofMillis(200), Duration.ofMillis(500), Duration.ofSeconds(2), Duration.ofSeconds(3));
    }
}
