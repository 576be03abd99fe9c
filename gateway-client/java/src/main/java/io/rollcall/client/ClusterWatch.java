package io.rollcall.client;

import io.rollcall.client.internal.concurrent.Waiter;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.watch.WatchLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * A view of the namespace that updates automatically. During an outage, the last view stays readable, and the watch
 * retries until it is closed. This class is thread-safe, and only {@link #awaitView} and {@link #close} block.
 */
public final class ClusterWatch implements AutoCloseable {
    private final WatchLoop loop;
    private final Waiter waiter = new Waiter("the watch");
    private final Runnable unsubscribe;
    private final Runnable onClose;
    private volatile boolean isClosed;

    ClusterWatch(WatchLoop loop, WatchListener listener, Runnable onClose) {
        this.loop = loop;
        this.onClose = onClose;
        this.unsubscribe = loop.subscribe(listener, waiter::wakeUp);
    }

    /** Returns the latest view, or empty until the first one has arrived. */
    public Optional<ClusterView> view() {
        return loop.view();
    }

    /**
     * Returns the time since the view was last known to be current, or empty if there is no view yet. If nothing
     * changes, the gateway confirms the view at least every 20 s. The age keeps growing while the gateway is
     * unreachable or has lost contact with etcd.
     */
    public Optional<Duration> age() {
        return loop.age();
    }

    /** Returns the reason why the watch is disconnected, or empty if no outage has been detected. */
    public Optional<GatewayException> outage() {
        return loop.outage();
    }

    /**
     * Waits until the latest view meets the condition, and returns that view. The condition runs on this thread, and
     * may miss a state that lasts only briefly. The wait continues during an outage. Do not call this method from a
     * callback of the watch's {@link WatchListener}, because the view does not advance while that callback runs.
     *
     * @throws TimeoutException if the timeout expires. During an outage, the message includes the outage's cause.
     * @throws GatewayException if there is no view because the gateway refuses the watch, for example because of the
     *     client's credentials
     * @throws IllegalStateException if the watch is closed
     */
    public ClusterView awaitView(Predicate<ClusterView> condition, Duration timeout)
            throws InterruptedException, TimeoutException {
        return waiter.await(timeout, () -> findView(condition), this::describeWait);
    }

    Optional<ClusterView> findView(Predicate<ClusterView> condition) {
        if (isClosed || loop.isClosed()) {
            throw new IllegalStateException("the watch is closed");
        }
        Optional<GatewayException> refusal = outage().filter(Failures::needsIntervention);
        if (refusal.isPresent() && view().isEmpty()) {
            throw refusal.get();
        }
        return view().filter(condition);
    }

    String describeWait() {
        return outage().map(cause -> "the gateway (" + cause.getMessage() + ")")
                .orElse("a view that meets its condition");
    }

    /** Stops the watch. {@link #view} stays readable. This method is idempotent and may be called from a listener. */
    @Override
    public void close() {
        isClosed = true;
        unsubscribe.run();
        waiter.wakeUp();
        onClose.run();
    }
}
