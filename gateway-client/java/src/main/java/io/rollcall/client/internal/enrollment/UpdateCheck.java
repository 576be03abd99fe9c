package io.rollcall.client.internal.enrollment;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.ConnectionFault;
import io.rollcall.client.internal.connection.DueCheck;
import io.rollcall.client.internal.connection.DueCheck.Answer;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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
 * <p>The check also sends the hash of the {@link RevocationFile}, and stores the list that the gateway returns if that
 * hash is outdated.
 *
 * <p>If the client has a session, the last heartbeat before a check falls due carries that check. If no such heartbeat
 * is acknowledged in time, the check makes a call of its own.
 *
 * <p>The intervals are random, so that the nodes do not all renew at once. Checks and renewals run on the scheduler.
 * Sessions call {@link #within} and pass on the gateway's answer from their own threads.
 */
public final class UpdateCheck implements DueCheck.Source {

    private static final Logger log = LoggerFactory.getLogger(UpdateCheck.class);
    private static final long MIN_INTERVAL_MILLIS = 30_000;
    static final long MAX_INTERVAL_MILLIS = 45_000;

    /**
     * How much earlier than planned a heartbeat may carry a check. Without this limit, a node with a long heartbeat
     * interval would check in each of its extra heartbeats, such as those that follow its updates.
     */
    private static final Duration MAX_LEAD = Duration.ofSeconds(20);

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
    private final RevocationFile revocations;
    private final Gateway gateway;
    private final Consumer<List<String>> renewal;
    private final SessionScheduler scheduler;
    private final RandomGenerator random;

    /**
     * When the next check falls due, as a {@link SessionScheduler#nanoTime} value. Empty while no heartbeat may carry
     * the check, which is the case while a check is in progress, and during the {@link #REPORT_DELAY}.
     */
    private volatile OptionalLong dueAt = OptionalLong.empty();

    /** The latest result of {@code isWritable}, which is too expensive to call for each check in a heartbeat. */
    private volatile boolean wasWritable;

    private int timeouts;
    private int missedChecks;
    private int nextRenewal = FIRST_RENEWAL;

    /** Asks a gateway whether a directory is outdated, as {@link #report} does. */
    @FunctionalInterface
    public interface Gateway {
        Answer ask(EnrollmentState state, ByteString revocationsSha256);
    }

    /**
     * Creates the check, which does not run until {@link #start} is called.
     *
     * @param isWritable returns whether this process may write to the credentials directory. Calling it costs many
     *     system calls.
     * @param renewal renews the credentials at the given addresses, or at the known ones if the list is empty
     */
    UpdateCheck(
            Supplier<EnrollmentState> directory,
            RevocationFile revocations,
            BooleanSupplier isWritable,
            Gateway gateway,
            Consumer<List<String>> renewal,
            SessionScheduler scheduler,
            RandomGenerator random) {
        this.directory = directory;
        this.isWritable = isWritable;
        this.revocations = revocations;
        this.gateway = gateway;
        this.renewal = renewal;
        this.scheduler = scheduler;
        this.random = random;
    }

    /** Tells the gateway which addresses, CAs and revocations the credentials directory holds. */
    public static Answer report(GatewayClient client, EnrollmentState state, ByteString revocationsSha256) {
        HealthCheckRequest request = HealthCheckRequest.newBuilder()
                .setEnrollmentVersion(state.version())
                .setRevocationsSha256(revocationsSha256)
                .build();
        RetryingCalls calls = GatewayChannel.callsOf(client.channel());
        try {
            HealthCheckResponse reply = calls.call(GatewayServiceGrpc.getHealthCheckMethod(), request);
            return new Answer(
                    reply.getRenewalAddressesList(),
                    reply.hasRevocations() ? Optional.of(reply.getRevocations()) : Optional.empty());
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

    void start() {
        checkWritable();
        dueAt = scheduleNext();
    }

    @Override
    public void stop() {
        scheduler.close();
    }

    @Override
    public Optional<DueCheck> within(Duration time) {
        OptionalLong next = dueAt;
        if (!wasWritable
                || next.isEmpty()
                || next.getAsLong() - scheduler.nanoTime() > Math.min(time.toNanos(), MAX_LEAD.toNanos())) {
            return Optional.empty();
        }
        try {
            String version = directory.get().version();
            return Optional.of(
                    new DueCheck(version, revocations.sha256(), answer -> onHeartbeatAnswer(version, answer)));
        } catch (RuntimeException e) {
            // The heartbeat must not fail. The check's own call meets the same error, and warns about it.
            log.debug("Cannot read the version of the gateways' addresses and CAs for a heartbeat", e);
            return Optional.empty();
        }
    }

    private void onHeartbeatAnswer(String version, Answer answer) {
        dueAt = OptionalLong.empty();
        scheduler.schedule(Duration.ZERO, () -> run(() -> applyAnswer(version, answer)));
    }

    private OptionalLong scheduleNext() {
        Duration delay = Duration.ofMillis(random.nextLong(MIN_INTERVAL_MILLIS, MAX_INTERVAL_MILLIS));
        scheduler.schedule(delay, () -> run(this::call));
        return OptionalLong.of(scheduler.nanoTime() + delay.toNanos());
    }

    /**
     * Runs one check, and schedules the next.
     *
     * @param check returns whether the directory now has new addresses or CAs
     */
    private void run(BooleanSupplier check) {
        dueAt = OptionalLong.empty();
        OptionalLong next = scheduleNext();
        try {
            if (check.getAsBoolean()) {
                scheduler.schedule(REPORT_DELAY, () -> run(this::call));
                return;
            }
        } catch (RuntimeException e) {
            // Log no warning if the gateway is unreachable, because the client's sessions and watches already log the
            // outage.
            if (missedChecks > 0 || timeouts > 0 || Thread.currentThread().isInterrupted()) {
                log.debug("Cannot reach a gateway to fetch its addresses and CAs", e);
            } else {
                log.warn(
                        "Cannot fetch the gateways' current addresses, CAs and revocations; will retry: {}",
                        e.getMessage());
            }
        }
        dueAt = next;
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

    private boolean checkWritable() {
        wasWritable = isWritable.getAsBoolean();
        return wasWritable;
    }

    private boolean call() {
        if (!checkWritable()) {
            return false;
        }
        EnrollmentState state = directory.get();
        Answer answer;
        try {
            answer = gateway.ask(state, revocations.sha256());
        } catch (GatewayException e) {
            // The check could not get an answer from the gateway's node port. After several such failures, try a
            // renewal, which uses the enrollment port and also fetches the current addresses. That helps if only the
            // node port has moved, or if an administrator has corrected a wrong address for it.
            if (!countFailure(e) || e.retryAfter().isPresent()) {
                throw e;
            }
            renewal.accept(List.of());
            nextRenewal = missedChecks + RENEWAL_INTERVAL;
            return false;
        }
        return applyAnswer(state.version(), answer);
    }

    private boolean applyAnswer(String reportedVersion, Answer answer) {
        timeouts = 0;
        missedChecks = 0;
        nextRenewal = FIRST_RENEWAL;
        answer.revocations().ifPresent(revocations::store);
        List<String> addresses = answer.renewalAddresses();
        // A heartbeat's answer may arrive after another check has renewed. A second renewal would then report the new
        // version to the gateway before the REPORT_DELAY has passed.
        if (!addresses.isEmpty() && directory.get().version().equals(reportedVersion) && checkWritable()) {
            renewal.accept(addresses);
        }
        return !directory.get().version().equals(reportedVersion);
    }
}
