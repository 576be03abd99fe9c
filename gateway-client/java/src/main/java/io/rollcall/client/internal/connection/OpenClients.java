package io.rollcall.client.internal.connection;

import io.grpc.Deadline;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.client.internal.concurrent.ThreadTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the open clients, and stops their shared threads when the last one is closed. Idle threads would also
 * terminate by themselves, but too late for a servlet container: it reports each thread that outlives an application as
 * a leak, and refuses to load the classes that the thread needs in order to terminate. Thread-safe.
 */
final class OpenClients {
    private static final Logger log = LoggerFactory.getLogger(OpenClients.class);
    private static final long TIMEOUT_SECONDS = 3;

    private static int count;

    private OpenClients() {}

    static synchronized void add() {
        count++;
    }

    /**
     * Removes a client whose channels have been shut down. If it was the last, waits up to {@value #TIMEOUT_SECONDS}
     * seconds for the shared threads. A shared thread, which may be running a listener, does not wait for itself. In
     * that case, and after an interrupt, the threads terminate once they have been idle for a second.
     */
    static void remove() {
        synchronized (OpenClients.class) {
            if (--count > 0 || ThreadTracker.isCurrentThreadTracked()) {
                return;
            }
        }
        try {
            stopThreads(Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void stopThreads(Deadline deadline) throws InterruptedException {
        NettyChannels.awaitClosedChannels(deadline); // A channel needs the threads in order to terminate.
        List<Thread> threads = new ArrayList<>();
        synchronized (OpenClients.class) {
            if (count > 0) {
                return; // A new client uses the threads.
            }
            threads.addAll(NettyChannels.retire());
            threads.addAll(SharedThreads.INSTANCE.retire());
        }
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadline.timeRemaining(TimeUnit.NANOSECONDS));
        }
        NettyChannels.awaitGlobalThread();
        List<String> running =
                threads.stream().filter(Thread::isAlive).map(Thread::getName).toList();
        if (!running.isEmpty()) {
            log.warn("Threads are still running {} s after the last client was closed: {}", TIMEOUT_SECONDS, running);
        }
    }
}
