package io.rollcall.server.audit;

import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.watchdog.SharedTimer;
import io.rollcall.server.ops.watchdog.ThreadHeartbeat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits closed log files into one archive per namespace, and deletes archived lines that exceed the age or size limit.
 *
 * <pre>
 *   Archiving the closed file audit-000007.jsonl:
 *     1. Copy its lines to kept/alpha/000007.jsonl.gz, kept/beta/000007.jsonl.gz and kept/gateway/000007.jsonl.gz.
 *     2. Log a "file-sorted" event with the new state of each archive.
 *     3. Delete audit-000007.jsonl.
 *
 *   Pruning an archive that is too old or too large:
 *     1. Log a "record-cut" event.
 *     2. Delete the archive's oldest files.
 * </pre>
 *
 * <p>Each archive has its own hash chain, so the lines of one namespace can be deleted without affecting another
 * namespace. To make tampering detectable, the start and end of each archive's chain are written to the audit log as an
 * {@link ArchiveState}. If a crash interrupts any step, the step is repeated after the next startup.
 *
 * <p>Archive states are logged without a namespace, so their log lines eventually move to the {@code gateway} archive.
 * Pruning that archive could delete a state that is still current. To prevent this, such states are logged again before
 * the pruning.
 *
 * <p>All work runs on a dedicated thread, so archiving does not delay calls.
 */
final class AuditArchiver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditArchiver.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration RETENTION_PERIOD = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The maximum number of {@link ArchiveState} entries in one log line. This limit keeps lines from growing too long.
     */
    private static final int MAX_STATES_PER_LINE = 40;

    /**
     * The number of unarchived log files for which disk space is reserved: the current file, and one file that is being
     * archived.
     */
    private static final int UNARCHIVED_FILES = 2;

    /**
     * Sets the minimum disk budget for the archives, which is {@code audit-max-size} divided by this number. The
     * minimum applies no matter how much space the unarchived log files use.
     */
    private static final int MIN_BUDGET_DIVISOR = 4;

    private final AuditFiles files;
    private final ArchiveFiles archiveFiles;
    private final Settings settings;
    private final AuditTrail trail;
    private final ArchiveAlarms alarms;
    private final Clock clock;
    private final Consumer<ArchiveStep> onStep;
    private final FileSplitter splitter;
    private final Set<Long> corruptFiles = new HashSet<>();
    private final SharedTimer executor = new SharedTimer("audit-archiver");

    private @Nullable ChainHead archivedUpTo;
    private @Nullable Instant retentionCheckedAt;
    private volatile boolean isClosed;

    /**
     * @param trail the audit log, to which this archiver writes each new {@link ArchiveState}
     * @param onStep called after each archiving step, so that tests can simulate a crash at that point
     */
    AuditArchiver(
            Path directory,
            Settings settings,
            AuditTrail trail,
            Alarms alarms,
            Clock clock,
            Consumer<ArchiveStep> onStep) {
        this.files = new AuditFiles(directory);
        this.archiveFiles = new ArchiveFiles(directory);
        this.settings = settings;
        this.trail = trail;
        this.alarms = new ArchiveAlarms(alarms, archiveFiles);
        this.clock = clock;
        this.onStep = onStep;
        this.splitter = new FileSplitter(files, archiveFiles, onStep);
    }

    void start() {
        var unused = executor.scheduleWithFixedDelay(
                () -> ThreadHeartbeat.whileWaitingFor(AuditTrail.DISK, this::runOnceAndReport),
                0,
                PERIOD.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Returns the progress signal of the archiver thread, which the watchdog uses to detect a hang. */
    ThreadHeartbeat threadHeartbeat() {
        return executor.heartbeat();
    }

    private void runOnceAndReport() {
        try {
            runOnce();
            alarms.updateArchiving(null);
        } catch (IOException e) {
            alarms.updateArchiving(e);
        }
    }

    /**
     * Archives the log files that are no longer being written, and deletes archived data that exceeds the retention
     * limits.
     *
     * @throws IOException if a file cannot be read or written; the next run resumes from that point
     */
    void runOnce() throws IOException {
        boolean archivedAny = false;
        for (long number : files.list().headMap(trail.activeFile()).keySet()) {
            if (isClosed) {
                return;
            }
            if (!corruptFiles.contains(number) && hasNextFileStarted(number)) {
                archivedAny |= archive(number);
                applyRetention();
            }
        }
        if (!archivedAny && isRetentionDue()) {
            applyRetention();
        }
    }

    /**
     * Returns whether the log file after the given one already has its first line. A new log file is briefly empty
     * after it is created.
     */
    private boolean hasNextFileStarted(long number) throws IOException {
        Path next = files.path(number + 1);
        return number + 1 < trail.activeFile() || (Files.exists(next) && Files.size(next) > 0);
    }

    private boolean isRetentionDue() {
        Instant last = retentionCheckedAt;
        return last == null || Duration.between(last, clock.instant()).abs().compareTo(RETENTION_PERIOD) >= 0;
    }

    private boolean archive(long number) throws IOException {
        try {
            FileSplitter.Result result = splitter.split(number, precedingHead(number));
            logStates(Kind.FILE_SORTED, result.archives(), event -> event.with("file", number)
                    .with("last_line", result.end().seq())
                    .with("last_hash", result.end().hash()));
            onStep.accept(ArchiveStep.LOGGED);
            Files.delete(files.path(number));
            AuditFiles.force(files.directory());
            archivedUpTo = result.end();
            onStep.accept(ArchiveStep.DELETED);
            return true;
        } catch (FileSplitter.CorruptFileException e) {
            corruptFiles.add(number);
            archivedUpTo = null;
            alarms.raiseBroken(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /**
     * Returns the number and hash of the last line in the previous log file. The given file's hash chain must continue
     * from that line. Returns null if this process did not archive the previous file.
     */
    private @Nullable ChainHead precedingHead(long number) {
        ChainHead end = archivedUpTo;
        return number == 1 ? ChainHead.NONE : end;
    }

    private interface Details {
        AuditEvent of(AuditEvent event);
    }

    /** Writes the given archive states to the audit log in a single write, split over as many log lines as needed. */
    private void logStates(Kind kind, List<ArchiveState> states, Details details) throws IOException {
        List<AuditEvent> lines = new ArrayList<>();
        for (int from = 0; from < Math.max(1, states.size()); from += MAX_STATES_PER_LINE) {
            List<ArchiveState> part = states.subList(from, Math.min(states.size(), from + MAX_STATES_PER_LINE));
            lines.add(details.of(AuditEvent.of(clock.instant(), kind))
                    .with("records", part.stream().map(ArchiveState::fields).toList()));
        }
        trail.record(lines);
    }

    private void applyRetention() throws IOException {
        retentionCheckedAt = clock.instant();
        deleteTooOld();
        SortedMap<String, SortedMap<Long, Path>> all = archiveFiles.list();
        Map<String, List<Long>> sizes = new TreeMap<>();
        for (Map.Entry<String, SortedMap<Long, Path>> archive : all.entrySet()) {
            List<Long> fileSizes = new ArrayList<>();
            for (Path file : archive.getValue().values()) {
                fileSizes.add(Files.size(file));
            }
            sizes.put(archive.getKey(), fileSizes);
        }
        long maxBytes = Math.max(
                settings.get(Setting.AUDIT_MAX_SIZE) - unarchivedBytes(),
                settings.get(Setting.AUDIT_MAX_SIZE) / MIN_BUDGET_DIVISOR);
        RetentionPolicy policy = new RetentionPolicy(
                sizes,
                settings.get(Setting.AUDIT_MAX_SIZE) - UNARCHIVED_FILES * settings.get(Setting.AUDIT_FILE_SIZE),
                maxBytes);
        alarms.updateOverShare(policy.overShare());
        for (Map.Entry<String, Integer> deletion : policy.toDelete().entrySet()) {
            prune(deletion.getKey(), all.getOrDefault(deletion.getKey(), new TreeMap<>()), deletion.getValue(), "size");
        }
    }

    /**
     * Returns the total size of the unarchived log files. The current file is counted at its maximum size, because it
     * can fill up before the next retention check.
     */
    private long unarchivedBytes() throws IOException {
        long bytes = settings.get(Setting.AUDIT_FILE_SIZE);
        for (Path closed : files.list().headMap(trail.activeFile()).values()) {
            bytes += Files.size(closed);
        }
        return bytes;
    }

    private void deleteTooOld() throws IOException {
        Instant oldest = clock.instant().minus(settings.get(Setting.AUDIT_RETENTION));
        for (Map.Entry<String, SortedMap<Long, Path>> archive :
                archiveFiles.list().entrySet()) {
            int tooOld = 0;
            for (Path file : archive.getValue().values()) {
                if (!archiveFiles.end(file).written().isBefore(oldest)) {
                    break;
                }
                tooOld++;
            }
            if (tooOld > 0) {
                prune(archive.getKey(), archive.getValue(), tooOld, "age");
            }
        }
    }

    /** Deletes an archive's oldest files, after recording the deletion in the audit log. */
    private void prune(String archive, SortedMap<Long, Path> present, int count, String reason) throws IOException {
        List<Long> numbers = List.copyOf(present.keySet());
        long last = numbers.get(count - 1);
        ArchiveState before = archiveFiles
                .state(archive, Long.MAX_VALUE)
                .orElseThrow(() ->
                        new IOException("the archive of " + archive + " is missing from " + archiveFiles.directory()));
        ArchiveState after = before.emptied();
        if (count < numbers.size()) {
            ArchiveHeader first = ArchiveFiles.header(archiveFiles.existing(archive, numbers.get(count)));
            after = new ArchiveState(
                    archive,
                    numbers.get(count),
                    first.afterLine(),
                    first.afterLink(),
                    before.toFile(),
                    before.lastLine(),
                    before.lastLink());
        }
        List<ArchiveState> states = new ArrayList<>();
        if (archive.equals(ArchiveFiles.GATEWAY)) {
            states.addAll(statesLoggedUpTo(last));
        }
        states.add(after);
        long upTo = after.afterLine();
        Instant time = archiveFiles.end(archiveFiles.existing(archive, last)).written();
        logStates(Kind.RECORD_CUT, states, event -> event.with("of", archive)
                .with("cause", reason)
                .with("up_to_line", upTo)
                .with("up_to_time", time.toString()));
        onStep.accept(ArchiveStep.PRUNE_LOGGED);
        log.info(
                "audit log: deleting lines from the archive '{}', up to line {} (written at {}) to comply with {}",
                archive,
                upTo,
                time,
                reason.equals("age") ? "audit-retention" : "audit-max-size");
        if (after.isEmpty()) {
            archiveFiles.writeEmptied(after);
        }
        archiveFiles.delete(present.headMap(last + 1));
        onStep.accept(ArchiveStep.PRUNED);
    }

    /**
     * Returns the archive states that could be lost by pruning the {@code gateway} archive, where {@code file} is the
     * number of the last file to be deleted. The caller logs these states again before it deletes the files.
     */
    private List<ArchiveState> statesLoggedUpTo(long file) throws IOException {
        List<ArchiveState> states = new ArrayList<>();
        for (String archive : archiveFiles.names()) {
            if (!archive.equals(ArchiveFiles.GATEWAY)) {
                archiveFiles
                        .state(archive, Long.MAX_VALUE)
                        .filter(state -> state.toFile() <= file)
                        .ifPresent(states::add);
            }
        }
        return states;
    }

    /** Stops the archiver thread, and waits a limited time for it to finish the current file. */
    @Override
    public void close() {
        isClosed = true;
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("an audit log file is still being archived; it will be archived again after the next startup");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
