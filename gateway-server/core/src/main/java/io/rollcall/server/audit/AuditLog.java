package io.rollcall.server.audit;

import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.ops.system.FileFailure;
import io.rollcall.server.ops.watchdog.OutOfMemory;
import io.rollcall.server.registry.AuditEnd;
import io.rollcall.server.registry.AuditEnd.Lines;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the hash-chained audit log files. {@link #append} forces its lines to disk before it returns. {@link #write}
 * usually does not: its lines become durable when the registry's store commits a copy of them (see {@link #end}). If
 * either method throws, the log contains none of the lines from that call. The next successful write then continues the
 * hash chain from the last line before the failure.
 *
 * <pre>
 *   audit-000001.jsonl          audit-000002.jsonl
 *   1 file-begun                4001 file-begun  (prev = hash of 4000)
 *   2 gateway-started           4002 change
 *   …                           …   ◀── append
 *   4000 change
 * </pre>
 *
 * <p>This class writes only to the newest file. {@link AuditArchiver} archives and deletes the older, closed files.
 *
 * <p>At startup, only the tail of the last file is read. Lines that were lost in a machine crash are restored from the
 * store ({@link CrashRecovery}). An incomplete last line is removed, and the removal is logged. If the tail is invalid
 * for any other reason, such as editing or corruption, the file is left unchanged so that the verifier can find the
 * invalid line. Logging then continues in a new file that starts with a {@code chain-broken} event.
 *
 * <p>Logging also continues in a new file if the current file has an unexpected length before or after a write. That
 * can happen when an external log rotation tool truncates the file. Refusing further writes instead would block every
 * tenant's changes, and would not bring the truncated lines back.
 *
 * <p>This class is not thread-safe, except where noted.
 */
final class AuditLog implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

    private final AuditFiles files;
    private final Settings settings;
    private final Clock clock;
    private final List<AuditEvent> recoveryEvents = new ArrayList<>();
    private final UnforcedLines unforced = new UnforcedLines();
    /** True if the registry's store keeps a backup copy of log lines that have not been forced to disk yet. */
    private boolean isBackedByStore;

    private volatile long fileNumber;
    private long length;
    private ChainHead head;
    /** The number and hash of the last line that was forced to disk. Later lines are in {@link #unforced}. */
    private ChainHead forcedHead;

    private @Nullable FileChannel channel;
    private @Nullable Object fileKey;
    /** True if a failed write may have left partial data after the file's last valid line. */
    private boolean isTorn;

    private @Nullable String lastCorruption;
    /** The number of the first line that is known to be intact. It is volatile because console threads read it. */
    private volatile long verifiedFrom;

    private AuditLog(AuditFiles files, Settings settings, Clock clock, long fileNumber, long length, ChainHead head) {
        this.files = files;
        this.settings = settings;
        this.clock = clock;
        this.fileNumber = fileNumber;
        this.length = length;
        this.head = head;
        this.forcedHead = head;
        this.verifiedFrom = head.seq() + 1;
    }

    /**
     * Opens the log for appending, or starts a new log. This method modifies an existing file only to recover from a
     * crash, by removing an incomplete line or restoring lost lines.
     *
     * @param directory the audit directory, which is created if necessary
     * @param clock the wall clock, for the timestamps of events that this class generates
     * @param stored the copy of the log's last lines that is saved in the registry's store. If this is empty, the store
     *     does not keep such a copy, and every write is forced to disk.
     * @throws IOException if the log cannot be opened; the message includes a remedy
     */
    static AuditLog open(Path directory, Settings settings, Clock clock, Optional<AuditEnd> stored) throws IOException {
        AuditLog opened =
                open(directory, settings, clock, stored.map(AuditEnd::unforced).orElse(List.of()));
        opened.isBackedByStore = stored.isPresent();
        return opened;
    }

    private static AuditLog open(Path directory, Settings settings, Clock clock, List<Lines> stored)
            throws IOException {
        try {
            AuditFiles files = new AuditFiles(AuditFiles.ensureDirectory(directory));
            files.requireAsciiNames();
            SortedMap<Long, Path> present = files.list();
            if (present.isEmpty()) {
                return withoutFiles(files, settings, clock);
            }
            long last = present.lastKey();
            int restored = CrashRecovery.restore(files, last, stored);
            ChainTail tail = ChainTail.of(files.path(last));
            ChainHead head = tail.head().orElseGet(() -> ChainHead.NONE);
            long first = tail.first();
            if (tail.head().isEmpty() && present.headMap(last).size() > 0) {
                // The last file has no valid line, which happens if the gateway crashed right after creating the file.
                // Continue the hash chain from the last line of the previous file.
                ChainTail before = ChainTail.of(files.path(present.headMap(last).lastKey()));
                head = before.head().orElse(ChainHead.NONE);
                first = before.first();
            }
            String fault = tail.fault();
            if (fault != null) {
                // This file is corrupt, so logging will continue in a new file. Force this file to disk first, because
                // the registry's store can restore lost lines only for the newest file.
                AuditFiles.force(files.path(last));
            }
            AuditLog opened = fault == null
                    ? new AuditLog(files, settings, clock, last, tail.length(), head)
                    : new AuditLog(files, settings, clock, last + 1, 0, head);
            opened.fileKey = fault == null ? key(files.path(last)) : null;
            opened.verifiedFrom = fault == null && first > 0 ? first : opened.verifiedFrom;
            opened.recover(tail, restored, files.path(last));
            return opened;
        } catch (IOException e) {
            throw new IOException(failureMessage(directory, e), e);
        }
    }

    /**
     * Opens the audit log when its directory contains no log files. If there are no archives either, this method starts
     * a new log. If archives exist, someone must have removed the log files, and this method reports them as missing.
     * The hash chain then continues from the last line of the {@code gateway} archive, which holds the lines that
     * belong to no namespace.
     */
    private static AuditLog withoutFiles(AuditFiles files, Settings settings, Clock clock) throws IOException {
        ArchiveFiles archives = new ArchiveFiles(files.directory());
        SortedMap<Long, Path> gatewayFiles = archives.of(ArchiveFiles.GATEWAY);
        if (gatewayFiles.isEmpty()) {
            return new AuditLog(files, settings, clock, 1, 0, ChainHead.NONE);
        }
        long missing = gatewayFiles.lastKey() + 1;
        AuditLog opened = new AuditLog(
                files,
                settings,
                clock,
                missing + 1,
                0,
                archives.end(archives.existing(ArchiveFiles.GATEWAY, gatewayFiles.lastKey()))
                        .head());
        opened.reportBroken(
                files.path(missing),
                "is missing",
                AuditEvent.of(clock.instant(), Kind.CHAIN_BROKEN)
                        .with("file", String.valueOf(files.path(missing).getFileName())));
        return opened;
    }

    private void recover(ChainTail tail, int restored, Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        if (restored > 0) {
            log.warn(
                    "{}: {} lines were lost in a machine crash and have been restored from the registry's store",
                    file,
                    restored);
            recoveryEvents.add(AuditEvent.of(clock.instant(), Kind.RECOVERED)
                    .with("file", name)
                    .with("restored_lines", restored));
        }
        if (tail.fault() != null) {
            reportBroken(
                    file,
                    "was edited or corrupted, and is invalid starting at " + tail.fault(),
                    AuditEvent.of(clock.instant(), Kind.CHAIN_BROKEN)
                            .with("file", name)
                            .with("from", String.valueOf(tail.fault())));
        } else if (tail.unfinished() > 0) {
            isTorn = true;
            channel().force(true);
            log.warn("{}: dropped {} bytes of an incomplete line", file, tail.unfinished());
            recoveryEvents.add(AuditEvent.of(clock.instant(), Kind.RECOVERED)
                    .with("file", name)
                    .with("dropped_bytes", tail.unfinished()));
        }
    }

    /**
     * Logs an error about a corrupt or missing audit log file, and queues {@code line}, the audit event that records
     * the problem. The event is included in the next write. A corrupt file is left unchanged.
     */
    private void reportBroken(Path file, String problem, AuditEvent line) {
        String message = file + " " + problem;
        log.error(
                "{}. Audit logging continues in {}; run scripts/audit-verify for details",
                message,
                files.path(fileNumber));
        lastCorruption = message;
        markExistingLinesUnverified();
        recoveryEvents.add(line);
    }

    /** Returns the number and hash of the last line written. */
    ChainHead head() {
        return head;
    }

    /** Returns the number and hash of the last line that was forced to disk. */
    ChainHead forcedHead() {
        return forcedHead;
    }

    /**
     * Returns a snapshot of the end of the log: the last line's number and hash, and any lines not yet forced to disk.
     * The registry's store saves this snapshot with each commit.
     */
    AuditEnd end() {
        return new AuditEnd(head.toString(), unforced.batches());
    }

    /** Returns the number of the current file. All earlier files are closed. May be called from any thread. */
    long fileNumber() {
        return fileNumber;
    }

    /**
     * Returns the number of the first line that is known to be intact. That line and all later lines were either
     * verified at startup or written by this process. May be called from any thread.
     */
    long verifiedFrom() {
        return verifiedFrom;
    }

    /** Excludes all lines written so far from the range that is known to be intact (see {@link #verifiedFrom()}). */
    void markExistingLinesUnverified() {
        verifiedFrom = head.seq() + 1;
    }

    /**
     * Returns a description of the most recent corrupt or missing file found since startup, or empty if there is none.
     */
    Optional<String> lastCorruption() {
        return Optional.ofNullable(lastCorruption);
    }

    /**
     * Writes one line per event in a single write, and forces the file to disk.
     *
     * @throws IOException if the lines cannot be made durable, in which case none of them are in the log; the message
     *     includes a remedy
     */
    void append(List<AuditEvent> events) throws IOException {
        append(events, true);
    }

    /**
     * Like {@link #append}, but does not force the file to disk if the store keeps a copy of unforced lines. The lines
     * then become durable when the store commits that copy ({@link #end}) or when the file is next forced. The first
     * write to a new file and large writes are always forced immediately.
     */
    void write(List<AuditEvent> events) throws IOException {
        append(events, !isBackedByStore);
    }

    /**
     * Forces all written lines to disk.
     *
     * @throws IOException if the lines cannot be forced; in that case they are rewritten before the next write
     */
    void force() throws IOException {
        if (!unforced.isEmpty()) {
            append(List.of(), true);
        }
    }

    private void append(List<AuditEvent> events, boolean isForced) throws IOException {
        try {
            rotateIfModified(0);
            if (length >= settings.get(Setting.AUDIT_FILE_SIZE)) {
                finishFile();
            }
            write(events, isForced, true);
        } catch (IOException e) {
            rollBack(e);
            throw new IOException(failureMessage(files.path(fileNumber), e), e);
        } catch (RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            rollBack(e);
            throw e;
        }
        recoveryEvents.clear();
    }

    private void write(List<AuditEvent> events, boolean isForced, boolean mayRotate) throws IOException {
        List<AuditEvent> all = new ArrayList<>();
        boolean isFirst = length == 0;
        if (isFirst) {
            all.add(fileBegun());
        }
        all.addAll(recoveryEvents);
        all.addAll(events);
        StringBuilder text = new StringBuilder();
        ChainHead after = head;
        for (AuditEvent event : all) {
            String line = AuditLine.format(after, event.fields());
            text.append(line);
            after = AuditLine.headOf(line);
        }
        boolean mustForce = isForced || isFirst || !unforced.canAdd(text.length());
        write(text.toString(), mustForce);
        if (rotateIfModified(text.length())) {
            // Another program modified the file during the write, and logging has switched to a new file. Write the
            // same events to the new file.
            if (!mayRotate) {
                throw new IOException("another program keeps modifying the file; find and stop that program");
            }
            write(events, isForced, false);
            return;
        }
        if (mustForce) {
            unforced.clear();
            forcedHead = after;
        } else {
            unforced.add(new Lines(fileNumber, length, text.toString()));
        }
        length += text.length();
        head = after;
        if (isFirst) {
            log.info(
                    "audit log: started file {}; hash chain head {} (last line's number and hash)",
                    files.path(fileNumber),
                    head);
        }
    }

    /**
     * Switches to a new file if the current file has an unexpected length, which means that another program modified
     * the file. Returns true if a new file was started.
     *
     * @param justWritten the number of bytes just written, which {@code length} does not include yet
     */
    private boolean rotateIfModified(long justWritten) throws IOException {
        if (length + justWritten == 0) {
            return false; // nothing has been written to this file yet
        }
        long size = channel().size();
        requireSameFile();
        if (size == length + justWritten) {
            return false;
        }
        Path file = files.path(fileNumber);
        AuditEvent line = AuditEvent.of(clock.instant(), Kind.CHAIN_BROKEN)
                .with("file", String.valueOf(file.getFileName()))
                .with("bytes_written", length + justWritten)
                .with("bytes_found", size);
        // Force this file to disk before switching to a new one, because the registry's store can restore lost lines
        // only for the newest file.
        channel().force(false);
        closeChannel();
        String written = length + justWritten + " bytes";
        startNextFile();
        reportBroken(
                file,
                "has " + size + " bytes, but " + written
                        + " were written by the gateway, so another program must have modified the file",
                line);
        return true;
    }

    private void startNextFile() {
        long next = fileNumber + 1;
        fileNumber = next; // the increment need not be atomic, because only one thread writes at a time
        length = 0;
        fileKey = null;
        isTorn = false;
        unforced.clear();
    }

    private AuditEvent fileBegun() throws IOException {
        SortedMap<Long, Path> present = files.list();
        present.put(fileNumber, files.path(fileNumber));
        return AuditEvent.of(clock.instant(), Kind.FILE_BEGUN)
                .with("file", fileNumber)
                .with("oldest_file", present.firstKey());
    }

    private void write(String lines, boolean isForced) throws IOException {
        FileChannel out = channel();
        requireSameFile();
        UnforcedLines.write(out, lines);
        if (isForced) {
            out.force(false);
        }
    }

    private FileChannel channel() throws IOException {
        FileChannel open = channel;
        if (open == null) {
            if (fileKey == null) {
                open = files.create(fileNumber);
                fileKey = key(files.path(fileNumber));
            } else {
                requireSameFile();
                open = files.append(fileNumber);
            }
            channel = open;
            if (isTorn) {
                // The earlier write failure may have made the kernel discard lines that were not yet forced to disk.
                // Remove all unforced lines and write them again.
                open.truncate(unforced.forcedLength(length)); // truncate() never extends a file
                unforced.rewrite(open);
                isTorn = false;
            }
        }
        return open;
    }

    /**
     * Checks that the log file's path still refers to the file that this class opened. Lines written to a deleted file
     * would be lost when the process exits.
     */
    private void requireSameFile() throws IOException {
        Path path = files.path(fileNumber);
        if (!Files.exists(path) || !key(path).equals(fileKey)) {
            throw new IOException(
                    "the file was moved, deleted or replaced while in use; restore it or restart the gateway");
        }
    }

    private static Object key(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    private void rollBack(Throwable failure) {
        FileChannel failed = channel;
        channel = null;
        if (failed != null) {
            isTorn = true;
            try (failed) {
                failed.truncate(length);
                isTorn = !unforced.isEmpty();
            } catch (IOException e) {
                failure.addSuppressed(e); // the next write reopens and truncates the file
            }
        }
    }

    private void finishFile() throws IOException {
        channel().force(false);
        log.info(
                "audit log: closed file {}; hash chain head {} (last line's number and hash)",
                files.path(fileNumber),
                head);
        closeChannel();
        startNextFile();
    }

    private void closeChannel() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    private static String failureMessage(Path path, IOException e) {
        return "the audit log " + path + " "
                + FileFailure.describe(
                        "cannot be written", e, "free up disk space, or give the gateway's user write access");
    }

    @Override
    public void close() throws IOException {
        try {
            force();
        } finally {
            closeChannel();
        }
    }
}
