package io.rollcall.client.internal.enrollment;

import io.rollcall.client.EnrollmentException;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Sends a request to one gateway's enrollment port after another, until a gateway accepts or refuses it. */
record EnrollmentPorts(Clock clock, LongSupplier nanoTime, RandomGenerator random) {
    /**
     * A request divides its remaining time among the addresses that it has not tried. With many addresses, each would
     * get too little time, so the time is divided into at most this many parts.
     */
    private static final int MAX_SHARES = 3;

    /** The permanent failures that concern only one address, so that the next address is still worth trying. */
    private static final Set<String> ADDRESS_FAULTS = Set.of(
            EnrollmentFailures.WRONG_PORT,
            EnrollmentFailures.UNTRUSTED_SERVER,
            EnrollmentFailures.WRONG_HOST_NAME,
            EnrollmentFailures.INVALID_REPLY);

    /**
     * Tries each address at most once, and divides the timeout among them. The first address is random, which spreads
     * the load.
     *
     * @param fallbacks the addresses to try last
     * @param request receives a port and its share of the timeout
     * @throws EnrollmentException the gateway's refusal, or otherwise the most useful of the failures
     */
    <T> T send(
            List<HostPort> addresses,
            List<HostPort> fallbacks,
            Duration timeout,
            BiFunction<EnrollmentPort, Duration, T> request) {
        long start = nanoTime.getAsLong();
        List<EnrollmentException> failures = new ArrayList<>();
        List<HostPort> order = new ArrayList<>(addresses);
        Collections.rotate(order, random.nextInt(order.size()));
        order.addAll(fallbacks);
        Set<HostPort> distinct = new LinkedHashSet<>(order);
        for (HostPort address : distinct) {
            Duration remaining = timeout.minusNanos(nanoTime.getAsLong() - start);
            Duration share = remaining.dividedBy(Math.min(distinct.size() - failures.size(), MAX_SHARES));
            try {
                return request.apply(new EnrollmentPort(address, clock), share);
            } catch (EnrollmentException e) {
                if (Thread.currentThread().isInterrupted()
                        || (!e.isTransient() && !ADDRESS_FAULTS.contains(e.reason()))) {
                    throw e;
                }
                // A loopback address is expected to fail on every machine but the gateway's, so its failure says
                // little. Put that failure last, because the code below reports the first of several equally useful
                // failures.
                failures.add(Host.isLoopback(address.host()) ? failures.size() : 0, e);
            }
        }
        // Report a transient failure if there is one, because that gateway may recover and the caller should retry.
        // Among transient failures, a gateway's own error message is more useful than "unreachable".
        throw failures.stream()
                .max(Comparator.comparing(EnrollmentException::isTransient)
                        .thenComparing(failure -> !failure.reason().equals(EnrollmentFailures.UNREACHABLE)))
                .orElseThrow();
    }
}
