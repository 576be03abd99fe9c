package io.rollcall.client.internal.enrollment;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.concurrent.Callbacks;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.text.RootCause;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to renew the credentials in a credentials directory. This class polls the directory instead of setting
 * one long timer, because another process may renew first, and because timers stop while a machine is suspended. A
 * renewal is due when either the wall clock or the monotonic clock reaches the planned renewal time. The wall clock
 * keeps running during a suspension, and the monotonic clock still works if the wall clock is set back.
 *
 * <p>Renewals run on the scheduler, one at a time. Mutable state is guarded by {@code this}.
 */
public final class Renewer implements Renewal {
    private static final Logger log = LoggerFactory.getLogger(Renewer.class);
    private static final Duration MIN_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);
    /**
     * The longest delay between renewal attempts once the credentials have expired. It is shorter than before the
     * expiry, because the node can no longer send heartbeats, and its lease is running out.
     */
    private static final Duration MAX_RETRY_DELAY_AFTER_EXPIRY = Duration.ofSeconds(10);

    /**
     * How long after a renewal a refusal of the new certificate may still count as transient. A gateway that has lost
     * contact with etcd can refuse the certificate because it has not learned of the node's key. A load balancer is
     * expected to stop using such a gateway within this time.
     */
    private static final Duration MAX_GATEWAY_LAG = Duration.ofSeconds(20);

    static final String RESTART_ADVICE = "restart this program with its join token, because the certificate of this"
            + " ephemeral node has expired, and the gateway no longer knows the node (not_enrolled); if the gateway was"
            + " restored from a backup instead, an administrator can readmit the running node";

    private final Supplier<EnrollmentState> directory;
    private final BooleanSupplier isWritable;
    private final Consumer<List<String>> renewal;
    private final Clock clock;
    private final SessionScheduler scheduler;
    private final RandomGenerator random;
    private final Backoff backoff;

    /**
     * The scheduler of the {@link UpdateCheck}. It is separate from the scheduler for renewals, because a check's call
     * to the gateway may wait for a renewal, and a scheduler runs only one task at a time.
     */
    private final SessionScheduler checks = new SystemScheduler();

    private volatile RenewalListener listener = _ -> {};
    private EnrollmentState state;
    /** The time of the next renewal or retry, as a {@link SessionScheduler#nanoTime} value. */
    private long dueAt;

    private @Nullable CredentialsException lastFailure;
    /**
     * When a gateway refuses the credentials, {@link #onRefused} requests a renewal. This future completes when that
     * renewal has succeeded or failed. Null if no renewal is requested.
     */
    private @Nullable CompletableFuture<@Nullable Void> requested;
    /**
     * Until this time, a gateway's refusal of the credentials causes no renewal, because one was requested recently.
     */
    private long ignoreRefusalsUntil;
    /**
     * The end of a short period that begins when a refusal of the credentials triggers a renewal. If a gateway refuses
     * the new credentials too during this period, the client assumes that the gateway's state is outdated, and reports
     * the refusal as transient.
     *
     * <p>After {@link #ignoreRefusalsUntil}, the next refusal triggers another renewal and begins a new period. Each
     * period must therefore end before that time. Otherwise, the periods would follow each other without a gap, and a
     * lasting refusal would never be reported as permanent.
     */
    private long assumeLagUntil;

    Renewer(
            Supplier<EnrollmentState> directory,
            BooleanSupplier isWritable,
            Consumer<List<String>> renewal,
            Clock clock,
            SessionScheduler scheduler,
            RandomGenerator random) {
        this.directory = directory;
        this.isWritable = isWritable;
        this.renewal = renewal;
        this.clock = clock;
        this.scheduler = scheduler;
        this.random = random;
        this.backoff = new Backoff(random);
        this.state = directory.get();
        this.dueAt = monotonic(state.renewAt());
        this.ignoreRefusalsUntil = scheduler.nanoTime();
        this.assumeLagUntil = ignoreRefusalsUntil;
    }

    /**
     * Renews on the calling thread if the credentials are damaged, expired or not yet valid. Call this before
     * {@link #start}.
     *
     * @throws CredentialsException if the renewal fails. The failure is only recorded, and not thrown, if the existing
     *     credentials are still valid, or if the failure is transient and a client can still load the existing files.
     */
    public void renewIfInvalid() {
        boolean isValid = state().isValidAt(clock.instant().plus(MIN_DELAY));
        if (needsRepair() || (!isValid && isWritable.getAsBoolean())) {
            try {
                renewal.accept(List.of());
                reload();
            } catch (EnrollmentException e) {
                // If the credentials have expired and the renewal has failed, let the client start anyway, provided
                // that the failure may be temporary. The client retries the renewal in the background. The refusal
                // not_enrolled counts as temporary, because a gateway that was restored from a backup may not know the
                // key (S1).
                boolean isInconclusive = e.isTransient() || e.reason().equals("not_enrolled");
                if (!isValid && !(isInconclusive && state().isUsable())) {
                    throw e;
                }
                recordFailure(e);
            }
        }
    }

    /**
     * Starts to poll the credentials directory, and to renew the credentials whenever a renewal is due.
     *
     * @param isEager false to delay the first poll, so that a short-lived process does not renew valid credentials
     */
    public void start(RenewalListener listener, boolean isEager) {
        this.listener = listener;
        if (isEager) {
            scheduler.schedule(Duration.ZERO, this::poll);
        } else {
            scheduleNext();
        }
    }

    /** Starts to check regularly whether the gateways' addresses, the CAs or the revocations have changed. */
    public UpdateCheck checkForUpdates(RevocationFile revocations, UpdateCheck.Gateway gateway) {
        UpdateCheck check =
                new UpdateCheck(directory, revocations, isWritable, gateway, this::renewEarly, checks, random);
        check.start();
        return check;
    }

    private void renewEarly(List<String> addresses) {
        try {
            renewal.accept(addresses);
        } catch (CredentialsException e) {
            Callbacks.run(
                    "A renewal listener", () -> listener.failed(e, Duration.ofMillis(UpdateCheck.MAX_INTERVAL_MILLIS)));
            throw e;
        }
    }

    private void poll() {
        CompletableFuture<@Nullable Void> request;
        synchronized (this) {
            request = requested;
        }
        try {
            boolean isRenewedElsewhere = reload();
            if (((request != null && !isRenewedElsewhere) || isDue()) && isWritable.getAsBoolean()) {
                renewal.accept(List.of());
                reload();
            }
        } catch (CredentialsException e) {
            recordFailure(e);
        } catch (RuntimeException e) {
            log.error("Unexpected error in the renewal of the credentials", e);
            recordFailure(new CredentialsException("internal error: " + RootCause.describe(e), e));
        } finally {
            if (request != null) {
                synchronized (this) {
                    requested = null;
                }
                request.complete(null);
            }
            scheduleNext();
        }
    }

    /** Reads the directory, and returns whether it has new credentials. */
    private boolean reload() {
        EnrollmentState latest = directory.get();
        synchronized (this) {
            if (latest.equals(state)) {
                return false;
            }
            state = latest;
            if (needsRepair()) {
                // The files have changed but are damaged, as after a repair that has failed halfway. Do not count that
                // as a renewal, which would reset the delay before the next attempt.
                return false;
            }
            dueAt = monotonic(latest.renewAt());
            lastFailure = null;
            backoff.reset();
        }
        log.info("The credentials of {} were renewed, and expire at {}", latest.identity(), latest.expiresAt());
        Callbacks.run("A renewal listener", () -> listener.renewed(latest));
        return true;
    }

    private boolean needsRepair() {
        return state().damage().isPresent() && isWritable.getAsBoolean();
    }

    private synchronized boolean isDue() {
        Instant now = clock.instant();
        return scheduler.nanoTime() - dueAt >= 0
                || (lastFailure == null && (needsRepair() || !now.isBefore(state.renewAt()) || !state.isValidAt(now)));
    }

    private void recordFailure(CredentialsException failure) {
        if (Thread.currentThread().isInterrupted()) {
            return; // The renewer or the application is closing.
        }
        Duration delay;
        synchronized (this) {
            Duration remaining = Duration.between(clock.instant(), state.expiresAt());
            boolean isTransient = failure instanceof EnrollmentException e && e.isTransient();
            Duration afterExpiry = isTransient ? MAX_RETRY_DELAY_AFTER_EXPIRY : MAX_RETRY_DELAY;
            Duration maxDelay = remaining.isNegative() ? afterExpiry : clamp(remaining.dividedBy(4), MAX_RETRY_DELAY);
            delay = isTransient ? backoff.next(maxDelay) : jittered(maxDelay);
            dueAt = scheduler.nanoTime() + delay.toNanos();
            lastFailure = failure;
        }
        if (requiresRestart(failure)) {
            log.error("{}", RESTART_ADVICE);
        } else {
            log.warn("Cannot renew the credentials; retrying in {} ms: {}", delay.toMillis(), failure.getMessage());
        }
        Callbacks.run("A renewal listener", () -> listener.failed(failure, delay));
    }

    /** Returns whether the gateway has forgotten an ephemeral node, as it does once the certificate has expired (E6). */
    boolean requiresRestart(CredentialsException failure) {
        EnrollmentState current = state();
        try {
            return failure instanceof EnrollmentException e
                    && e.reason().equals("not_enrolled")
                    && !clock.instant().isBefore(current.expiresAt())
                    && current.isEphemeral();
        } catch (CredentialsException unreadable) {
            log.debug("Cannot tell whether this node is ephemeral: {}", unreadable.getMessage());
            return false;
        }
    }

    /** Polls at random times, so that processes that share the directory rarely renew concurrently. */
    private synchronized void scheduleNext() {
        Duration delay = jittered(clamp(margin().dividedBy(10), MAX_POLL_INTERVAL));
        Duration untilRetry = Duration.ofNanos(dueAt - scheduler.nanoTime());
        if (requested != null) {
            delay = Duration.ZERO;
        } else if (lastFailure != null && !untilRetry.isNegative() && untilRetry.compareTo(delay) < 0) {
            delay = untilRetry;
        }
        scheduler.schedule(delay, this::poll);
    }

    /**
     * Requests a renewal because a gateway has refused the given credentials. Requests are rate-limited, because the
     * gateway may refuse the new credentials too. Never blocks.
     *
     * @return whether newer credentials exist or are being requested
     */
    synchronized boolean onRefused(EnrollmentState refused) {
        if (requested != null || !refused.files().equals(state.files())) {
            return true;
        }
        if (scheduler.nanoTime() - ignoreRefusalsUntil < 0 || !isWritable.getAsBoolean()) {
            return false;
        }
        long interval = clamp(margin().dividedBy(4), MAX_RETRY_DELAY).toNanos();
        ignoreRefusalsUntil = scheduler.nanoTime() + interval;
        assumeLagUntil = scheduler.nanoTime() + Math.min(interval / 2, MAX_GATEWAY_LAG.toNanos());
        requested = new CompletableFuture<>();
        scheduler.schedule(Duration.ZERO, this::poll);
        return true;
    }

    /**
     * Returns whether a refusal of the credentials triggered a renewal only moments ago. If a gateway refuses the new
     * certificate too during that time, it has probably lost contact with etcd, and does not know the node's key or
     * namespace yet.
     */
    synchronized boolean isGatewayLagPlausible() {
        return scheduler.nanoTime() - assumeLagUntil < 0;
    }

    /**
     * Returns a future that completes when the renewal that {@link #onRefused} requested has succeeded or failed. If no
     * such renewal is pending, the future is already complete.
     */
    synchronized CompletableFuture<@Nullable Void> requestedRenewal() {
        return requested == null ? CompletableFuture.completedFuture(null) : requested;
    }

    /** Returns the failure of the latest attempt, or empty if none has failed since the last renewal. */
    synchronized Optional<CredentialsException> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    public synchronized EnrollmentState state() {
        return state;
    }

    /** Returns the time between the planned renewal and the expiry, which is about half of the lifetime. */
    private synchronized Duration margin() {
        return Duration.between(state.renewAt(), state.expiresAt());
    }

    private long monotonic(Instant time) {
        Duration ahead = Duration.between(clock.instant(), time);
        return scheduler.nanoTime()
                + (ahead.isNegative() ? 0 : clamp(ahead, Duration.ofDays(365)).toNanos());
    }

    private Duration jittered(Duration max) {
        return Duration.ofNanos(Math.round(max.toNanos() * (0.5 + random.nextDouble() / 2)));
    }

    private static Duration clamp(Duration delay, Duration max) {
        return delay.compareTo(MIN_DELAY) < 0 ? MIN_DELAY : delay.compareTo(max) > 0 ? max : delay;
    }

    @Override
    public void close() {
        checks.close();
        scheduler.close();
        requestedRenewal().complete(null);
    }
}
