package io.rollcall.server.watch;

import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.watchdog.OutOfMemory;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stream that follows a namespace, and counts as one of its watches ({@code quota-watchers}) until it ends.
 *
 * <p>Threads: any thread {@link #wake wakes} it, and each change does; one thread of the pool at a time sends.
 */
public abstract class Watcher {
    private static final Logger log = LoggerFactory.getLogger(Watcher.class);

    private final History history;
    private final AtomicInteger signals = new AtomicInteger();
    private volatile boolean isOver;
    private volatile @Nullable RefusedException refusal;

    /** @throws RefusedException if the namespace is not served */
    protected Watcher(Feed feed, NamespaceName namespace) {
        this(feed.of(namespace));
    }

    Watcher(History history) {
        this.history = history;
    }

    /**
     * Sends the next message if there is one and the client is ready for it. Never waits.
     *
     * @return whether there may be more to send
     * @throws RefusedException if the stream must end
     */
    protected abstract boolean sendNext();

    /** Ends the client's stream with this reason. */
    protected abstract void refuse(RefusedException why);

    /**
     * Starts to follow the namespace. Wake it to send the first message.
     *
     * @throws RefusedException if the namespace has as many watches as it may, or the gateway closes
     */
    public final void begin() {
        history.admit(this);
    }

    /** Returns the namespace's latest state. */
    protected final NamespaceState state() {
        return history.state();
    }

    /** Schedules sending, after a change or when the client becomes ready. Never waits. */
    public final void wake() {
        if (signal()) {
            history.pool().execute(this::run);
        }
    }

    /** Schedules sending for all watchers of the namespace. Never waits. */
    protected final void wakeAll() {
        history.wakeSoon();
    }

    /** Notes that there may be something to send. Returns whether the caller must {@link #run} it, on the pool. */
    final boolean signal() {
        return signals.getAndIncrement() == 0;
    }

    /** Sends a sign of life if nothing was sent for that long. */
    void markProgress(long now, long idleNanos) {}

    /** Returns whether it has stopped following, for whichever reason. */
    protected final boolean isOver() {
        return isOver;
    }

    /** Stops following because the client has left. */
    public final void end() {
        isOver = true;
        history.release(this);
    }

    /** Ends the client's stream with this reason, from any thread. */
    final void end(RefusedException why) {
        refusal = why;
        wake();
    }

    /** Sends what there is. Call it once for each {@link #signal} that returned true. */
    final void run() {
        int seen;
        do {
            seen = signals.get();
            try {
                sendAll();
            } catch (RejectedExecutionException e) {
                log.debug("the port closed before a watcher was told", e);
                end();
            } catch (RuntimeException | Error e) {
                end();
                refuse(refusalFor(e));
            }
        } while (signals.addAndGet(-seen) != 0);
    }

    private void sendAll() {
        boolean hasMore = true;
        while (hasMore && !isOver) {
            RefusedException why = refusal;
            if (why != null) {
                end();
                refuse(why);
                return;
            }
            hasMore = sendNext();
        }
    }

    private static RefusedException refusalFor(Throwable thrown) {
        if (thrown instanceof RefusedException refused) {
            return refused;
        }
        if (OutOfMemory.endProcessOrRefuse(thrown)) {
            return RefusedException.noMemory();
        }
        log.error("a watcher's stream failed", thrown);
        return Refusal.INTERNAL.because("the gateway failed to go on with this stream; resume it");
    }
}
