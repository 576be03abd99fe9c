package io.rollcall.client.internal.watch;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.WatchListener;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.concurrent.Callbacks;
import io.rollcall.client.internal.concurrent.LongBackoff;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.GatewayState;
import io.rollcall.client.internal.connection.ReplyObserver;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one watch stream for any number of listeners. After a lost connection, it resumes from its last revision, or
 * loads a new snapshot (W1). Thread-safe. While the stream is open, one daemon thread reads it and calls the listeners.
 */
public final class WatchLoop {
    private static final Logger log = LoggerFactory.getLogger(WatchLoop.class);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

    private final RetryingCalls calls;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
    private final SessionScheduler scheduler;
    private final Backoff backoff;
    private final LongBackoff longBackoff;
    private final ViewAssembler assembler;
    private final ReplyObserver heartbeats = this::onReply;
    private volatile boolean isClosed;
    /** When the view was last known to be current, as a {@link SessionScheduler#nanoTime} value. */
    private volatile long confirmedAt;

    /**
     * Whether the next stream may resume from the current view's revision. If false, the stream must start with a
     * snapshot. Accessed only by the watch's thread.
     */
    private boolean canResume = true;

    /** The latest failure of the current outage, or null if there is no outage. */
    private volatile @Nullable GatewayException outage;

    /**
     * Whether the listeners were last told that the view is stale, because the gateway has lost contact with etcd.
     * Accessed only by the watch's thread.
     */
    private boolean isStale;

    public WatchLoop(RetryingCalls calls, SessionScheduler scheduler, RandomGenerator random) {
        this(calls, _ -> true, scheduler, random);
    }

    /** @param isVisible decides which nodes appear in the views that callers and listeners receive */
    public WatchLoop(
            RetryingCalls calls, Predicate<Node> isVisible, SessionScheduler scheduler, RandomGenerator random) {
        this.assembler = new ViewAssembler(isVisible);
        this.calls = calls;
        this.scheduler = scheduler;
        this.backoff = new Backoff(random);
        this.longBackoff = new LongBackoff(scheduler, random, calls::credentialStamps);
    }

    public void start() {
        calls.addObserver(heartbeats);
        scheduler.schedule(Duration.ZERO, this::runStream);
    }

    /** Returns the current view, or empty until the first snapshot is complete. Never blocks. */
    public Optional<ClusterView> view() {
        return Optional.ofNullable(assembler.view());
    }

    /** Like {@link #view}, but with all nodes of the namespace. */
    public Optional<ClusterView> unfilteredView() {
        return Optional.ofNullable(assembler.unfilteredView());
    }

    public Optional<GatewayException> outage() {
        return Optional.ofNullable(outage);
    }

    /** Returns the time since the view was last known to be current. */
    public Optional<Duration> age() {
        return view().map(_ -> Duration.ofNanos(Math.max(0, scheduler.nanoTime() - confirmedAt)));
    }

    /** Opens a watch stream and processes its messages. When the stream closes, schedules a reconnect. Never throws. */
    private void runStream() {
        if (isClosed) {
            return;
        }
        GatewayException cause;
        List<String> stamps = calls.credentialStamps();
        try {
            // On the first attempt, give the gateway only a part of the deadline to respond, so that the watch quickly
            // moves on from an unresponsive address. After a failure, allow the whole deadline, so that the watch can
            // start even if every gateway is slow.
            Duration timeout = outage != null ? calls.deadline() : calls.firstAttemptTimeout();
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
            // The client has canceled the stream itself, to move to a connection with renewed credentials. Reopen the
            // stream at once, and report no outage.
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
        assembler.apply(message);
        subscriptions.forEach(Subscription::deliverView);
        canResume = true;
        backoff.reset();
        if (outage != null) {
            outage = null;
            log.info("The watch has reconnected to the gateway");
            notifyListeners(WatchListener::recovered);
        }
    }

    private void recordAge(Duration age) {
        confirmedAt = scheduler.nanoTime() - age.toNanos();
        if (isStale == age.isZero()) {
            isStale = !isStale;
            notifyListeners(listener -> listener.stalenessChanged(age));
        }
    }

    /**
     * Counts the reply to a heartbeat as a confirmation of the view if both have the same revision. The gateway sends
     * no progress notifications to an idle watch while it acknowledges the client's heartbeats.
     */
    private void onReply(Revision revision, Message reply) {
        ClusterView view = assembler.unfilteredView();
        if (reply instanceof HeartbeatResponse heartbeat
                && heartbeat.getStateAgeMs() == 0
                && view != null
                && view.revision().equals(revision)) {
            confirmedAt = scheduler.nanoTime();
        }
    }

    private void reportOutage(GatewayException cause) {
        GatewayException previous = outage;
        outage = cause;
        if (previous == null || (previous.isTransient() && Failures.needsIntervention(cause))) {
            log.info("The watch is disconnected from the gateway; retrying: {}", cause.getMessage());
            notifyListeners(listener -> listener.outage(cause));
        }
    }

    /**
     * Adds a listener, and passes it the current view and outage, if any, on this thread.
     *
     * @param afterEvent runs after each call of the listener, and when the loop is closed
     * @return the action that removes the listener
     */
    public Runnable subscribe(WatchListener listener, Runnable afterEvent) {
        Subscription subscription = new Subscription(listener, afterEvent);
        synchronized (subscription) {
            subscriptions.add(subscription);
            subscription.deliverView();
            outage().ifPresent(cause -> subscription.deliver(it -> it.outage(cause)));
        }
        return () -> subscriptions.remove(subscription);
    }

    private void notifyListeners(Consumer<WatchListener> event) {
        subscriptions.forEach(subscription -> subscription.deliver(event));
    }

    /**
     * The subscription of one listener. The listener receives its first view on the thread that subscribes, and later
     * events on the watch's thread. The methods are synchronized so that a later event cannot reach the listener before
     * the first view.
     */
    private final class Subscription {
        private final WatchListener listener;
        private final Runnable afterEvent;
        private @Nullable Revision delivered;

        Subscription(WatchListener listener, Runnable afterEvent) {
            this.listener = listener;
            this.afterEvent = afterEvent;
        }

        synchronized void deliverView() {
            ClusterView view = assembler.view();
            if (view != null && !view.revision().equals(delivered)) {
                delivered = view.revision();
                deliver(it -> it.viewChanged(view));
            }
        }

        synchronized void deliver(Consumer<WatchListener> event) {
            Callbacks.run("A watch listener", () -> event.accept(listener));
            afterEvent.run();
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Stops the stream, and keeps the last view. May be called repeatedly, and from a listener. */
    public void close() {
        isClosed = true;
        calls.removeObserver(heartbeats);
        scheduler.close();
        subscriptions.forEach(subscription -> subscription.afterEvent.run());
    }
}
