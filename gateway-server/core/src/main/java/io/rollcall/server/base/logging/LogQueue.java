package io.rollcall.server.base.logging;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the log to standard error on a separate thread. A write to standard error blocks if nothing reads it, and that
 * must not stop the threads that serve requests. Entries that do not fit into the queue are dropped and counted. Audit
 * records do not pass through this queue, so it never drops one.
 *
 * <p>Logback's {@code AsyncAppender} is not used, because it neither counts what it drops nor bounds its memory.
 * Thread-safe.
 */
public final class LogQueue extends OutputStream {
    private static final Logger log = LoggerFactory.getLogger(LogQueue.class);

    static final int MAX_BYTES = 1 << 20;
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

    /** The queue for standard error, which stays empty until {@link #install} is called. */
    public static final LogQueue STDERR = new LogQueue(System.err);

    private final PrintStream out;
    private final BlockingQueue<byte[]> entries = new LinkedBlockingQueue<>();

    /** The free space in the queue, in bytes. An entry occupies space until it has been written. */
    private final Semaphore space = new Semaphore(MAX_BYTES);

    private final AtomicLong dropped = new AtomicLong();

    LogQueue(PrintStream out) {
        this.out = out;
    }

    /** Sends the log of the whole process through {@link #STDERR}. Must be called at most once. */
    public static void install() {
        STDERR.start();
        LogFormat.appender().setOutputStream(STDERR);
    }

    void start() {
        Thread.ofPlatform().name("log-writer").daemon().start(this::writeEntries);
    }

    /**
     * Queues one log entry, or drops it if the queue is full. Logback writes each entry with a single call, so an entry
     * is never dropped in part.
     */
    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (space.tryAcquire(length)) {
            entries.add(Arrays.copyOfRange(bytes, offset, offset + length));
        } else {
            dropped.incrementAndGet();
        }
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    private void writeEntries() {
        long reported = 0;
        while (true) {
            byte[] entry = Uninterruptibles.takeUninterruptibly(entries);
            out.writeBytes(entry);
            out.flush();
            long unreported = dropped.get() - reported;
            if (unreported > 0 && entries.isEmpty()) {
                reported += unreported;
                log.warn("{} log entries were dropped, because standard error was not read fast enough", unreported);
            }
            space.release(entry.length);
        }
    }

    /** Returns the number of entries that have been dropped since the start. */
    public long droppedEntries() {
        return dropped.get();
    }

    /** Waits for up to a second until all entries are written, and returns whether they are. */
    public boolean drain() {
        long start = System.nanoTime();
        while (space.availablePermits() < MAX_BYTES) {
            if (System.nanoTime() - start > DRAIN_TIMEOUT.toNanos()) {
                return false;
            }
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1));
        }
        return true;
    }

    /**
     * Makes room for the last message before a fatal exit, so that this message is neither dropped nor stuck behind
     * other entries. Waits for up to a second for the queued entries to be written, and drops the rest.
     */
    public void clearForFatalMessage() {
        if (!drain()) {
            for (byte[] entry = entries.poll(); entry != null; entry = entries.poll()) {
                dropped.incrementAndGet();
                space.release(entry.length);
            }
        }
    }
}
