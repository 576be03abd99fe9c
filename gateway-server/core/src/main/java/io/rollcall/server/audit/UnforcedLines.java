package io.rollcall.server.audit;

import io.rollcall.server.registry.AuditEnd.Lines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The lines at the end of the current log file that have not been forced to disk (fsync) yet. The registry's store
 * saves a copy of them with each commit, so that they survive a machine crash.
 *
 * <pre>
 *   audit-000004.jsonl: │ lines forced to disk │ unforced batch 1 │ unforced batch 2 │
 * </pre>
 *
 * <p>A batch consists of the lines of one write to the file.
 *
 * <p>This class is not thread-safe.
 */
final class UnforcedLines {
    /**
     * The size of the largest batch of lines that may stay unforced. A larger batch is forced to disk immediately,
     * because a single fsync costs less than copying that much text to the store.
     */
    static final int MAX_BATCH_BYTES = 8 << 10;

    /**
     * The maximum number of batches that may be written without forcing the log to disk. This limit bounds how much
     * data a restarting gateway must read from the store after a crash.
     */
    static final int MAX_BATCHES = 256;

    private final List<Lines> batches = new ArrayList<>();
    private long bytes;

    void add(Lines batch) {
        batches.add(batch);
        bytes += batch.text().length();
    }

    /** Discards the in-memory copy of all batches. Called after the log file has been forced to disk. */
    void clear() {
        batches.clear();
        bytes = 0;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /** Returns whether a batch of {@code length} bytes may be written without forcing the log file to disk. */
    boolean canAdd(int length) {
        return length <= MAX_BATCH_BYTES && batches.size() < MAX_BATCHES;
    }

    List<Lines> batches() {
        return List.copyOf(batches);
    }

    /** Given the file's total {@code length}, returns the length of the part that has been forced to disk, in bytes. */
    long forcedLength(long length) {
        return length - bytes;
    }

    /**
     * Writes all unforced lines to the channel again. The caller must first truncate the file to its
     * {@link #forcedLength}.
     */
    void rewrite(FileChannel channel) throws IOException {
        for (Lines batch : batches) {
            write(channel, batch.text());
        }
    }

    static void write(FileChannel channel, String lines) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(lines.getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }
}
