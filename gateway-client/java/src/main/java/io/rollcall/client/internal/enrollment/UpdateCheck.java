package io.rollcall.client.internal.enrollment;

import io.grpc.Status;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.ConnectionFault;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the gateway addresses and CAs in an enrolled credentials directory up to date. The directory stores a version
 * that identifies them, and a periodic check sends that version to a gateway. If the version is outdated, the check
 * renews the credentials early, because a renewal also fetches the current addresses and CAs. Each check renews at most
 * once. The {@link Renewer} then finds the new files as if another process had written them.
 *
 * <p>The intervals are random, so that the nodes do not all renew at once. Runs on its scheduler only.
 */
public final class UpdateCheck {

    private static final Logger log = LoggerFactory.getLogger(UpdateCheck.class);
    private static final long MIN_INTERVAL_MILLIS = 30_000;
    static final long MAX_INTERVAL_MILLIS = 45_000;

    /**
     * How long to wait after a renewal before reporting that the new CAs are installed. The report can let a CA
     * rotation proceed to its next step, so other processes that use the directory need time to reload the files first.
     */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(15);

    /**
     * If the node port is unreachable, the gateway may have moved, and a renewal at the enrollment port can fetch its
     * new address. A renewal is tried after this many failed checks, and then after every {@link #RENEWAL_INTERVAL}
     * more.
     */
    private static final int FIRST_RENEWAL = 2;

    private static final int RENEWAL_INTERVAL = 8;

    /**
     * Repeated failures of the check cause a renewal, in case the gateway has moved. However, a gateway that accepts
     * connections but does not respond is most likely overloaded, and renewals would add to its load. If the checks
     * time out, a renewal is therefore tried only once per this many timeouts, or at most once in five minutes.
     */
    private static final int TIMEOUTS_PER_RENEWAL = 11;

    private final Supplier<EnrollmentState> directory;
    private final BooleanSupplier isWritable;
    private final Function<EnrollmentState, List<String>> gateway;
    private final Consumer<List<String>> renewal;
    private final SessionScheduler scheduler;
    private final RandomGenerator random;

    private int timeouts;
    private int missedChecks;
    private int nextRenewal = FIRST_RENEWAL;

    /**
     * Creates the check, which does not run until {@link #schedule} is called.
     *
     * @param isWritable returns whether this process may write to the credentials directory. Calling it costs many
     *     system calls.
     * @param gateway asks the gateway whether the given state is outdated, as {@link #report} does. It returns the
     *     addresses at which to renew the credentials now, or an empty list if no renewal is needed.
     * @param renewal renews the credentials at the given addresses, or at the known ones if the list is empty
     */
    UpdateCheck(
            Supplier<EnrollmentState> directory,
            BooleanSupplier isWritable,
            Function<EnrollmentState, List<String>> gateway,
            Consumer<List<String>> renewal,
            SessionScheduler scheduler,
            RandomGenerator random) {
        this.directory = directory;
        this.isWritable = isWritable;
        this.gateway = gateway;
        this.renewal = renewal;
        this.scheduler = scheduler;
        this.random = random;
    }

    /**
     * Tells the gateway which version of the gateway addresses and CAs the credentials directory holds. If the gateway
     * asks the client to renew its credentials to get a newer version, returns the addresses of the enrollment port.
     * Otherwise returns an empty list.
     */
    public static List<String> report(GatewayClient client, EnrollmentState state) {
        HealthCheckRequest request = HealthCheckRequest.newBuilder()
                .setEnrollmentVersion(state.version())
                .build();
        RetryingCalls calls = GatewayChannel.callsOf(client.channel());
        try {
            return calls.call(GatewayServiceGrpc.getHealthCheckMethod(), request)
                    .getRenewalAddressesList();
        } catch (GatewayException e) {
            // The caller needs to know whether the gateway is overloaded or may have moved, and the error alone does
            // not show that. A call to an address that the gateway has left can time out too, and a gateway that is
            // just starting refuses connections. So probe the gateway's addresses. Report DEADLINE_EXCEEDED
            // (overloaded) if one accepts a connection, and UNAVAILABLE (may have moved) if none does.
            if (Failures.hasCode(e, Status.Code.DEADLINE_EXCEEDED)
                    || ConnectionFault.causes(e).stream().anyMatch(ConnectException.class::isInstance)) {
                throw Failures.from(
                        (calls.isAnyPortOpen() ? Status.DEADLINE_EXCEEDED : Status.UNAVAILABLE).withCause(e));
            }
            throw e;
        }
    }

    void schedule() {
        scheduler.schedule(Duration.ofMillis(random.nextLong(MIN_INTERVAL_MILLIS, MAX_INTERVAL_MILLIS)), this::run);
    }

    private void run() {
        schedule();
        try {
            if (isWritable.getAsBoolean()) {
                check(directory.get());
            }
        } catch (RuntimeException e) {
            // Log no warning if the gateway is unreachable, because the client's sessions and watches already log the
            // outage.
            if (missedChecks > 0 || timeouts > 0 || Thread.currentThread().isInterrupted()) {
                log.debug("Cannot reach a gateway to fetch its addresses and CAs", e);
            } else {
                log.warn("Cannot fetch the gateways' current addresses and CAs; will retry: {}", e.getMessage());
            }
        }
    }

    /** Counts a failed check, and returns whether enough have failed to try a renewal. */
    private boolean countFailure(GatewayException failure) {
        if (!Failures.hasCode(failure, Status.Code.DEADLINE_EXCEEDED)) {
            return ++missedChecks >= nextRenewal;
        }
        missedChecks = 0;
        nextRenewal = FIRST_RENEWAL;
        return ++timeouts % TIMEOUTS_PER_RENEWAL == 0;
    }

    private void check(EnrollmentState state) {
        List<String> addresses;
        try {
            addresses = gateway.apply(state);
        } catch (GatewayException e) {
            // The check could not get an answer from the gateway's node port. After several such failures, try a
            // renewal, which uses the enrollment port and also fetches the current addresses. That helps if only the
            // node port has moved, or if an administrator has corrected a wrong address for it.
            if (!countFailure(e) || e.retryAfter().isPresent()) {
                throw e;
            }
            renewal.accept(List.of());
            nextRenewal = missedChecks + RENEWAL_INTERVAL;
            return;
        }
        timeouts = 0;
        missedChecks = 0;
        nextRenewal = FIRST_RENEWAL;
        if (!addresses.isEmpty()) {
            renewal.accept(addresses);
        }
        if (!directory.get().version().equals(state.version())) {
            scheduler.schedule(REPORT_DELAY, this::run);
        }
    }
}
