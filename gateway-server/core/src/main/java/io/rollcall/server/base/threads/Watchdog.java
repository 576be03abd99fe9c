package io.rollcall.server.base.threads;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates the process when a critical thread has died or is hung. Without the watchdog, the gateway would still look
 * healthy, although callers might wait forever, revoked credentials might stay valid, or leases might never expire. The
 * watchdog checks all threads once a second, and each check is called a tick:
 *
 * <pre>
 *   ticks without progress   action (with the default limit)
 *   1 to 29                  none
 *   30                       notify the listener, which raises an alarm and reports NOT_SERVING to callers
 *   33                       exit the process with code 1, so that a service manager can restart it
 * </pre>
 *
 * <p>The watchdog counts ticks rather than elapsed time. A pause of the whole process (SIGSTOP, a suspended laptop)
 * therefore counts as one tick, and is not mistaken for a hung thread. Once the listener has been notified, the exit
 * cannot be canceled.
 *
 * <p>A dedicated thread runs the ticks. The listener is called on a second thread, because the listener may hang for
 * the same reason as the watched thread (for example, a deadlock). {@link #watch} and {@link #unwatch} may be
 * called from any thread.
 */
public final class Watchdog implements AutoCloseable {
    /** The default number of ticks (seconds) without progress after which a thread is considered hung. */
    public static final int DEFAULT_LIMIT = 30;

    /** The number of ticks (seconds) between notifying the listener and exiting the process. */
    static final int GRACE_TICKS = 3;

    /**
     * The number of ticks (seconds) after which a terminated thread is reported as dead. The delay gives an executor
     * time to replace the thread, which takes a tick or two.
     */
    static final int DEAD_TICKS = 3;

    private static final Logger log = LoggerFactory.getLogger(Watchdog.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int EXIT_CODE = 1;

    /**
     * The size of the array that is allocated on every tick to test whether the heap is full. The array is larger than
     * a thread-local allocation buffer, so that the memory comes from the shared heap.
     */
    private static final int PROBE_BYTES = 256 << 10;

    private final int limit;
    private final Listener listener;
    private final Executor listenerExecutor;
    private final Runnable exit;
    private final List<ThreadHeartbeat> watched = new CopyOnWriteArrayList<>();
    private final Thread thread = Thread.ofPlatform().name("watchdog").daemon().unstarted(this::run);
    private volatile boolean isClosed;
    private int ticksLeft = Integer.MAX_VALUE;

    // The field is never read. Storing the array here prevents the JIT compiler from removing the allocation.
    @SuppressWarnings("unused")
    private volatile byte @Nullable [] probe;

    /** Notified once, when the watchdog has decided to terminate the process. */
    public interface Listener {
        /**
         * @param culprit the heartbeat of the dead or hung thread
         * @param problem the problem, phrased to follow the thread name, such as "has terminated"
         */
        void beforeExit(ThreadHeartbeat culprit, String problem);
    }

    /**
     * @param limit the number of ticks (seconds) without progress after which a thread is considered hung; at least 1.
     *     See {@link #DEFAULT_LIMIT}.
     */
    public Watchdog(int limit, Listener listener) {
        this(limit, listener, newListenerExecutor(), () -> Runtime.getRuntime().halt(EXIT_CODE));
    }

    Watchdog(int limit, Listener listener, Executor listenerExecutor, Runnable exit) {
        checkArgument(limit >= 1, "watchdog limit: %s ticks (expected: 1 or more)", limit);
        this.limit = limit;
        this.listener = listener;
        this.listenerExecutor = listenerExecutor;
        this.exit = exit;
    }

    private static Executor newListenerExecutor() {
        return Executors.newSingleThreadExecutor(SharedExecutors.daemon("watchdog-alarm"));
    }

    /** Starts watching a thread. */
    public void watch(ThreadHeartbeat heartbeat) {
        watched.add(heartbeat);
    }

    /** Stops watching a thread, so that its termination is not reported as a failure. */
    void unwatch(ThreadHeartbeat heartbeat) {
        watched.remove(heartbeat);
    }

    /** Starts the watchdog thread, which checks the watched threads every second. */
    public void start() {
        if (listenerExecutor instanceof ThreadPoolExecutor pool) {
            // Start the listener's thread now, because a failing process may no longer be able to create threads.
            pool.prestartAllCoreThreads();
        }
        thread.start();
    }

    private void run() {
        while (!isClosed) {
            try {
                Thread.sleep(TICK);
                tick();
                // Allocate an array to detect a full heap, even if other code has swallowed the OutOfMemoryError.
                probe = new byte[PROBE_BYTES];
                probe = null;
            } catch (InterruptedException _) {
                return; // close() interrupted this thread
            } catch (RuntimeException | Error e) {
                OutOfMemory.exitIfOutOfMemory(e);
                log.error("a watchdog check failed; retrying in one second", e);
            }
        }
    }

    void tick() {
        OutOfMemory.haltIfExitIsBlocked();
        if (ticksLeft != Integer.MAX_VALUE) {
            if (--ticksLeft <= 0) {
                exit.run();
            }
            return;
        }
        for (ThreadHeartbeat heartbeat : watched) {
            heartbeat.tick();
            if (heartbeat.deadTicks() >= DEAD_TICKS) {
                scheduleExit(heartbeat, "has terminated");
                return;
            }
            if (heartbeat.stalledTicks() >= limit) {
                scheduleExit(heartbeat, "has made no progress for " + limit + " s");
                return;
            }
        }
    }

    private void scheduleExit(ThreadHeartbeat culprit, String problem) {
        // Start the countdown before notifying the listener, so that the process exits even if the listener fails.
        ticksLeft = GRACE_TICKS;
        listenerExecutor.execute(() -> listener.beforeExit(culprit, problem));
    }

    /** Stops the watchdog without waiting for its threads to terminate. */
    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        if (listenerExecutor instanceof ThreadPoolExecutor pool) {
            pool.shutdown();
        }
    }
}
