package io.rollcall.server.registry.watch;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.server.registry.NamespaceState;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class for streams that send a namespace's changes to a client. A watcher counts against
 * {@code Quotas.watchers} until it is stopped.
 *
 * <p>Sending is scheduled when {@link Batching} flushes the namespace's changes, and whenever any thread calls
 * {@link #wake}. Messages are sent on the {@link Feed}'s thread pool, by one thread at a time.
 */
public abstract class Watcher {
    private static final Logger log = LoggerFactory.getLogger(Watcher.class);

    final History history;
    private final AtomicInteger signals = new AtomicInteger();
    private volatile boolean isStopped;
    private volatile @Nullable RefusedException refusal;

    /** @throws RefusedException if this gateway does not serve the namespace */
    protected Watcher(Feed feed, NamespaceName namespace) {
        this(feed.of(namespace));
    }

    Watcher(History history) {
        this.history = history;
    }

    /**
     * Sends the next message, if there is one and the client is ready for it. Must not block.
     *
     * @return whether there may be more to send
     * @throws RefusedException if the stream must be closed
     */
    protected abstract boolean sendNext();

    /** Closes the client's stream with the given refusal. */
    protected abstract void refuse(RefusedException reason);

    /**
     * Subscribes this watcher to the namespace's changes. Call {@link #wake} afterwards to send the first message.
     *
     * @throws RefusedException if the namespace has reached its limit of watchers, or the gateway is shutting down
     */
    public final void start() {
        history.admit(this);
    }

    /** Returns the namespace's latest state. */
    protected final NamespaceState state() {
        return history.state();
    }

    /**
     * Schedules a task that sends this watcher's pending messages. Call this method after a change, or when the client
     * can accept more messages. Never blocks.
     */
    public final void wake() {
        if (signal()) {
            history.pool().execute(this::run);
        }
    }

    /**
     * Signals that there may be something to send. If this returns true, no sending task is active, and the caller must
     * invoke {@link #run} on the thread pool.
     */
    final boolean signal() {
        return signals.getAndIncrement() == 0;
    }

    /** Schedules a progress notification if nothing has been sent for {@code idleNanos}. Does nothing by default. */
    void notifyProgress(long now, long idleNanos) {}

    /** Returns whether this watcher has stopped, for any reason. */
    protected final boolean isStopped() {
        return isStopped;
    }

    /** Unsubscribes this watcher and stops counting it against {@code Quotas.watchers}. The client is not notified. */
    public final void stop() {
        isStopped = true;
        history.release(this);
    }

    /** Asynchronously closes the client's stream with the given refusal. May be called from any thread. */
    final void stop(RefusedException reason) {
        refusal = reason;
        wake();
    }

    /** Sends all pending messages. Must be called once for each {@link #signal} that returned true. */
    final void run() {
        int seen;
        do {
            seen = signals.get();
            try {
                sendAll();
            } catch (RejectedExecutionException e) {
                log.atDebug()
                        .addKeyValue("namespace", history.namespace())
                        .setCause(e)
                        .log("the server shut down before a message could be sent to a watcher");
                stop();
            } catch (RuntimeException | Error e) {
                stop();
                refuse(refusalFor(e));
            }
        } while (signals.addAndGet(-seen) != 0);
    }

    private void sendAll() {
        boolean hasMore = true;
        while (hasMore && !isStopped) {
            RefusedException reason = refusal;
            if (reason != null) {
                stop();
                refuse(reason);
                return;
            }
            hasMore = sendNext();
        }
    }

    private RefusedException refusalFor(Throwable thrown) {
        if (thrown instanceof RefusedException refused) {
            return refused;
        }
        if (OutOfMemory.exitOrRefuse(thrown)) {
            return RefusedException.noMemory();
        }
        log.atError()
                .addKeyValue("namespace", history.namespace())
                .setCause(thrown)
                .log("closing a watch stream because of an unexpected error while sending");
        return Refusal.INTERNAL.because("internal error while sending on this stream; resume the watch");
    }
}
