package io.rollcall.server.store.audit;

import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.text.Printable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies committed audit records to standard output, for log collectors. A dedicated thread reads the records from the
 * database. If standard output blocks, only that thread waits, and new records simply accumulate in the database.
 *
 * <p>The ID of the last copied record is saved in a file, and copying resumes from that ID when the gateway restarts.
 * After a crash, some records may therefore be copied twice, but none is lost. If old records are deleted from the
 * audit log before they have been copied, the gateway reports this in its own log.
 */
final class AuditStream implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditStream.class);

    private static final long POLL_MILLIS = 100;

    private final AuditReader reader;
    private final PrintStream out;
    private final Path positionFile;
    private final Duration closeTimeout;
    private final Thread thread =
            Thread.ofPlatform().name("audit-stdout").daemon().unstarted(this::run);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile long position;

    /**
     * Creates the stream. Call this constructor before the gateway writes its startup record to the audit log. When
     * streaming is first enabled, the stream begins at the log's current end, so it would skip a startup record that
     * was already written.
     *
     * @param closeTimeout how long {@link #close} waits for the remaining records to be copied
     */
    AuditStream(AuditReader reader, PrintStream out, Path dataDir, Duration closeTimeout) throws IOException {
        this.reader = reader;
        this.out = out;
        this.positionFile = dataDir.resolve(AuditDatabase.STREAM_POSITION_FILE);
        this.closeTimeout = closeTimeout;
        OwnerOnly.createFile(positionFile);
        String saved =
                Files.readString(positionFile, StandardCharsets.ISO_8859_1).strip();
        position = Math.min(reader.lastId(), saved.matches("\\d{1,18}") ? Long.parseLong(saved) : Long.MAX_VALUE);
        savePosition();
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            boolean isFailing = false;
            for (boolean isLast = false; !isLast; ) {
                isLast = closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
                try {
                    copyNewRecords();
                    isFailing = false;
                } catch (IOException e) {
                    if (!isFailing) {
                        log.error("audit records are not being streamed: {}", e.getMessage());
                    }
                    isFailing = true;
                    isLast |= out.checkError(); // a PrintStream never recovers from an error
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void copyNewRecords() throws IOException {
        long before = position;
        reader.forEachAfter(position, row -> {
            if (row.id() > position + 1) {
                log.warn(
                        "{} audit records were deleted before they could be written to standard output; check that"
                                + " the log collector keeps up",
                        row.id() - position - 1);
            }
            out.println(Printable.line(row.text()));
            if (out.checkError()) {
                throw new IOException("standard output cannot be written; streaming resumes after a restart");
            }
            position = row.id();
        });
        if (position != before) {
            savePosition();
        }
    }

    /**
     * Saves the ID of the last record that was copied to standard output. The ID has a fixed width and overwrites the
     * file in place, so that a crash cannot leave the file empty.
     */
    private synchronized void savePosition() throws IOException {
        Files.writeString(positionFile, String.format(Locale.ROOT, "%018d\n", position), StandardOpenOption.WRITE);
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        Uninterruptibles.joinUninterruptibly(thread, closeTimeout);
        if (thread.isAlive()) {
            log.warn("standard output is blocked; the remaining audit records are streamed after the next start");
            savePosition();
        }
    }
}
