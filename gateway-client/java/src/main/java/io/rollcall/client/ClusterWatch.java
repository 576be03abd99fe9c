package io.rollcall.client;

import io.grpc.Status;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.concurrent.Callbacks;
import io.rollcall.client.internal.concurrent.LongBackoff;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.GatewayState;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.watch.ViewAssembler;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A view of the namespace that updates automatically. After a lost connection, the watch resumes from its last
 * revision. If the gateway no longer retains the changes since that revision, the watch loads a new snapshot. The old
 * view stays readable in the meantime.
 *
 * <p>All methods may be called from any thread. While the stream is open, one daemon thread reads it and calls the
 * {@link WatchListener}.
 */
public final class ClusterWatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ClusterWatch.class);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

    private final RetryingCalls calls;
    private final WatchListener listener;
    private final SessionScheduler scheduler;
    private final Backoff backoff;
    private final LongBackoff longBackoff;
    private final Consumer<ClusterWatch> onClose;
    private final ViewAssembler assembler = new ViewAssembler();
    private volatile boolean isClosed;
    /** When the view was last known to be current, as a {@link SessionScheduler#nanoTime} value. */
    private volatile long confirmedAt;

    /**
     * Whether the next stream may resume from the current view's revision. If false, the stream must start with a
     * snapshot. Accessed only by the watch's thread.
     */
    private boolean canResume = true;

    /**
     * Whether the listener has been notified of an outage that has not ended yet. Accessed only by the watch's thread.
     */
    private boolean inOutage;

    /** Whether the last failure that the listener received was transient. Accessed only by the watch's thread. */
    private boolean wasTransient;

    /** Whether the listener was last notified of stale state. Accessed only by the watch's thread. */
    private boolean isStale;

    ClusterWatch(
            RetryingCalls calls,
            WatchListener listener,
            SessionScheduler scheduler,
            RandomGenerator random,
            Consumer<ClusterWatch> onClose) {
        this.calls = calls;
        this.listener = listener;
        this.scheduler = scheduler;
        this.backoff = new Backoff(random);
        this.longBackoff = new LongBackoff(scheduler, random, calls::credentialStamps);
        this.onClose = onClose;
    }

    void start() {
        scheduler.schedule(Duration.ZERO, this::runStream);
    }

    /** Returns the current view, or empty until the first snapshot is complete. Never blocks. */
    public Optional<ClusterView> view() {
        return Optional.ofNullable(assembler.view());
    }

    /**
     * Returns the time since the view was last known to be current. If nothing changes, the gateway sends a
     * confirmation every 20 s. The age keeps growing while the gateway is unreachable or has lost contact with etcd.
     * Returns empty until the first snapshot is complete.
     */
    public Optional<Duration> age() {
        return view().map(view -> Duration.ofNanos(Math.max(0, scheduler.nanoTime() - confirmedAt)));
    }

    /** Opens a watch stream and processes its messages. When the stream closes, schedules a reconnect. Never throws. */
    private void runStream() {
        if (isClosed) {
            return;
        }
        GatewayException cause;
        List<String> stamps = calls.credentialStamps();
        try {
            // Leave an unresponsive address quickly at first. During an outage, wait for the whole deadline, so that
            // the watch can also start if every gateway is slow.
            Duration timeout = inOutage ? calls.deadline() : calls.firstAttemptTimeout();
            calls.stream(
                    GatewayServiceGrpc.getWatchNodesMethod(), assembler.begin(canResume), timeout, this::onMessage);
            cause = Failures.from(Status.UNAVAILABLE.withDescription("the gateway closed the stream"));
        } catch (ViewAssembler.GapException e) {
            log.warn("The watch stream is inconsistent ({}); requesting a new snapshot", e.getMessage());
            canResume = false;
            cause = Failures.from(Status.DATA_LOSS.withDescription(e.getMessage()));
        } catch (GatewayException e) {
            cause = e;
        } catch (Throwable e) { // The application's interceptors can throw anything.
            if (!isClosed) {
                log.error("Unexpected error in the watch stream; retrying", e);
            }
            cause = Failures.from(Status.INTERNAL.withCause(e));
        }
        if (Failures.hasCode(cause, Status.Code.CANCELLED) && !stamps.equals(calls.credentialStamps())) {
            // The client has moved to a connection with renewed credentials. That is not an outage.
            scheduler.schedule(Duration.ZERO, this::runStream);
        } else if (!isClosed) {
            reportOutage(cause);
            if (Failures.needsIntervention(cause)) {
                longBackoff.schedule(LongBackoff.MAX_DELAY, cause, stamps, this::runStream);
            } else {
                scheduler.schedule(backoff.next(cause, MAX_BACKOFF), this::runStream);
            }
        }
    }

    private void onMessage(WatchNodesResponse message) {
        if (isClosed) {
            throw new CancellationException("the watch was closed by its own listener");
        }
        boolean awaitsMoreParts = message.hasResync()
                || (message.hasSnapshot() && !message.getSnapshot().getComplete());
        if (!awaitsMoreParts) {
            recordAge(GatewayState.ageOf(message)); // Do this first, so that age() is correct for the new view.
        }
        assembler.apply(message, listener);
        canResume = true;
        backoff.reset();
        if (inOutage) {
            inOutage = false;
            log.info("The watch has reconnected to the gateway");
            Callbacks.notifyWatch(listener::recovered);
        }
    }

    private void recordAge(Duration age) {
        confirmedAt = scheduler.nanoTime() - age.toNanos();
        if (isStale == age.isZero()) {
            isStale = !isStale;
            Callbacks.notifyWatch(() -> listener.stalenessChanged(age));
        }
    }

    private void reportOutage(GatewayException cause) {
        if (!inOutage || (wasTransient && Failures.needsIntervention(cause))) {
            inOutage = true;
            wasTransient = cause.isTransient();
            log.info("The watch is disconnected from the gateway; retrying: {}", cause.getMessage());
            Callbacks.notifyWatch(() -> listener.outage(cause));
        }
    }

    /**
     * Stops the watch. {@link #view} keeps its last value. This method is idempotent and may be called from a listener.
     */
    @Override
    public void close() {
        isClosed = true;
        scheduler.close();
        onClose.accept(this);
    }
}
