package io.rollcall.server.access.https;

import java.time.Duration;

/**
 * The connection limits and timeouts of an HTTPS server. Each applies to unauthenticated clients unless stated
 * otherwise. The limits are measured in units: each open connection is one unit, and each of its pending requests is
 * another.
 *
 * @param maxTotal the maximum number of units for all unauthenticated clients together
 * @param maxPerNetwork the maximum number of units for one {@link ClientNetwork}
 * @param maxTrusted how many authenticated connections of tenants are exempt from the two limits above. Any further
 *     authenticated connections count against those limits, as if they were unauthenticated.
 * @param firstRequestTimeout the time allowed from connecting to the end of the first request's headers, including the
 *     TLS handshake
 * @param nextRequestTimeout the time allowed from a response to the end of the next request's headers; also applies to
 *     authenticated clients
 * @param bodyTimeout the time allowed from the end of a request's headers to the end of its body. An
 *     authenticated client gets another second for each {@value #MIN_BODY_RATE} bytes that it has sent
 * @param responseTimeout the time allowed for the client to read a response, measured from when the response is ready
 */
public record ClientLimits(
        int maxTotal,
        int maxPerNetwork,
        int maxTrusted,
        Duration firstRequestTimeout,
        Duration nextRequestTimeout,
        Duration bodyTimeout,
        Duration responseTimeout) {
    /** In bytes per second. At this rate, the largest body takes five minutes. */
    static final int MIN_BODY_RATE = 32 << 10;

    public static ClientLimits defaults() {
        return new ClientLimits(
                2_000,
                1_200,
                500,
                Duration.ofSeconds(10),
                Duration.ofSeconds(75),
                Duration.ofSeconds(10),
                Duration.ofSeconds(30));
    }
}
