package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleReports.VerifiedLines;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarm.Subject;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.watchdog.OutOfMemory;
import io.rollcall.server.ops.watchdog.SharedTimer;
import io.rollcall.server.ops.watchdog.ThreadHeartbeat;
import io.rollcall.server.registry.AuditEnd;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes all writes to the audit log. Depending on the type of event, a caller either waits until the event is
 * written or adds it to a queue.
 *
 * <pre>
 *   Events                          Method             Behavior
 *   console actions                 record             returns when the lines are durable, or throws
 *   registry changes                recordWithCommit   returns when the lines are written; the store's commit then
 *                                                      makes them durable together with the change
 *   refusals, connections, tokens   enqueue            never blocks; the queue is written every 100 ms
 * </pre>
 *
 * <p>Each write contains up to {@value #MAX_QUEUED_PER_WRITE} queued events, followed by the caller's events. While the
 * log cannot be written, the queue keeps the first {@value #QUEUE_CAPACITY} events, and further events are dropped.
 * When the log becomes writable again, this class writes the queued events and records how many were dropped.
 *
 * <p>This class is thread-safe. A background thread drains the queue.
 */
final class AuditTrail implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditTrail.class);
    static final int QUEUE_CAPACITY = 16_384;
    private static final int MAX_QUEUED_PER_WRITE = 512;
    static final String DISK = "the audit log's disk";
    private static final Duration FLUSH_PERIOD = Duration.ofMillis(100);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    /** The maximum delay between writing a line and forcing it to disk. */
    private static final Duration FORCE_PERIOD = Duration.ofSeconds(1);

    private static final Duration HEAD_PERIOD = Duration.ofMinutes(5);

    private final AuditLog auditLog;
    private final AuditRateLimiter limiter;
    private final Alarms alarms;
    private final Clock clock;
    private final BlockingQueue<AuditEvent> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
    private final LongAdder lost = new LongAdder();
    private final RecentEvents recent = new RecentEvents();
    private final SharedTimer executor = new SharedTimer("audit-writer");
    /**
     * Events that were taken from the queue or passed to {@link #enqueueGuaranteed}, but are not in the log yet. The
     * next write to the log starts with these events.
     */
    private final List<AuditEvent> pending = new ArrayList<>();

    private volatile AuditEnd end;
    private volatile @Nullable Instant failingSince;
    private @Nullable Instant triedAt;
    private ChainHead loggedHead = ChainHead.NONE;

    AuditTrail(AuditLog auditLog, AuditRateLimiter limiter, Alarms alarms, Clock clock) {
        this.auditLog = auditLog;
        this.end = auditLog.end();
        this.limiter = limiter;
        this.alarms = alarms;
        this.clock = clock;
    }

    /** Returns the progress signal of the writer thread, which the watchdog uses to detect a hang. */
    ThreadHeartbeat threadHeartbeat() {
        return executor.heartbeat();
    }

    void start() {
        long period = FLUSH_PERIOD.toMillis();
        var unusedFlush = executor.scheduleWithFixedDelay(
                () -> ThreadHeartbeat.whileWaitingFor(DISK, this::flushAndReport),
                period,
                period,
                TimeUnit.MILLISECONDS);
        long forcePeriodMillis = FORCE_PERIOD.toMillis();
        var unusedForce = executor.scheduleWithFixedDelay(
                () -> ThreadHeartbeat.whileWaitingFor(DISK, this::forceAndReport),
                forcePeriodMillis,
                forcePeriodMillis,
                TimeUnit.MILLISECONDS);
        long headPeriodMinutes = HEAD_PERIOD.toMinutes();
        var unusedHead = executor.scheduleWithFixedDelay(
                () -> ThreadHeartbeat.whileWaitingFor(DISK, this::logHead),
                headPeriodMinutes,
                headPeriodMinutes,
                TimeUnit.MINUTES);
    }

    /**
     * Queues an event without blocking. If the queue is full, the event is dropped, and a later line reports the number
     * of dropped events.
     */
    void enqueue(AuditEvent event) {
        if (!queue.offer(event)) {
            lost.increment();
        }
    }

    /**
     * Returns the number of audit events that were dropped because the queue was full. The count is reset after it has
     * been written to the audit log.
     */
    long lost() {
        return lost.sum();
    }

    /** Returns the latest events, for the console. */
    RecentEvents recent() {
        return recent;
    }

    /**
     * Returns the number and hash of the log's last line, and the lines that have not been forced to disk. Never
     * blocks.
     */
    AuditEnd end() {
        return end;
    }

    /** Returns the range of lines with a verified hash chain, or empty if there are none yet. Never blocks. */
    Optional<VerifiedLines> verifiedLines() {
        long from = auditLog.verifiedFrom();
        return ChainHead.parse(end.head())
                .filter(head -> head.seq() >= from)
                .map(head -> new VerifiedLines(from, head.seq(), head.toString()));
    }

    /**
     * Excludes all lines written so far from {@link #verifiedLines}. Called if the audit log is inconsistent with the
     * last line number and hash saved in the registry's store.
     */
    synchronized void markExistingLinesUnverified() {
        auditLog.markExistingLinesUnverified();
    }

    /** Returns the number of the current file. All earlier files are closed. Never blocks. */
    long activeFile() {
        return auditLog.fileNumber();
    }

    /** Returns whether the last write succeeded. Never blocks. */
    boolean isWritable() {
        return failingSince == null;
    }

    /**
     * Writes the given events to the log, after previously queued events, and blocks until they are durable.
     *
     * @return the number and hash of the last line written
     * @throws IOException if the events cannot be written, in which case they are not in the log and are not retried
     */
    synchronized ChainHead record(List<AuditEvent> events) throws IOException {
        write(events, auditLog::append);
        return auditLog.head();
    }

    /**
     * Like {@link #record}, but does not wait for the lines to be forced to disk. The store's next commit includes a
     * copy of the lines, which makes them durable (see {@link #end}). If the store does not keep such a copy, the lines
     * are forced before this method returns.
     */
    synchronized ChainHead recordWithCommit(List<AuditEvent> events) throws IOException {
        // After a write failure, force the lines to disk to confirm that the disk works again.
        write(events, failingSince == null ? auditLog::write : auditLog::append);
        return auditLog.head();
    }

    /** Like {@link #enqueue}, but the events are never dropped and are written before all later events. */
    void enqueueGuaranteed(List<AuditEvent> events) {
        ThreadHeartbeat.whileWaitingFor(DISK, () -> add(events));
    }

    private synchronized void add(List<AuditEvent> events) {
        pending.addAll(events);
    }

    /**
     * If the last write failed, attempts another write to check whether the log has become writable again.
     *
     * @throws IOException if the log still cannot be written; the message includes a remedy
     */
    synchronized void probe() throws IOException {
        if (failingSince != null) {
            write(List.of(), auditLog::append);
        }
    }

    /** Writes the next batch of queued events. */
    synchronized void flush() throws IOException {
        drainQueue();
        if (failingSince == null) {
            // Collect the rate limiter's summaries only while the log is writable. During a write failure, the
            // summaries stay in the limiter, which keeps adding suppressed events to their counts.
            pending.addAll(limiter.drainDue());
        }
        if (!pending.isEmpty() || lost.sum() > 0) {
            write(List.of(), auditLog::append);
        }
    }

    /** Forces all written lines to disk. */
    synchronized void force() throws IOException {
        if (failingSince == null) {
            attempt(auditLog::force);
        } else if (isRetryDue()) {
            probe(); // check now whether the log is writable again, because an idle gateway may not write for a while
        }
    }

    /**
     * The method used to write events: either {@link AuditLog#append}, which always forces the lines to disk, or
     * {@link AuditLog#write}, which may force them later.
     */
    private interface WriteMethod {
        void write(List<AuditEvent> events) throws IOException;
    }

    private interface Attempt {
        void run() throws IOException;
    }

    private void write(List<AuditEvent> events, WriteMethod method) throws IOException {
        drainQueue();
        List<AuditEvent> batch = new ArrayList<>();
        Instant since = failingSince;
        if (since != null) {
            batch.add(AuditEvent.of(clock.instant(), Kind.RESUMED).with("failed_since", since.toString()));
        }
        batch.addAll(pending);
        long missing = lost.sum();
        if (missing > 0) {
            batch.add(AuditEvent.of(clock.instant(), Kind.LOST).with("events", missing));
        }
        batch.addAll(events);
        if (batch.isEmpty()) {
            return;
        }
        attempt(() -> method.write(batch));
        recent.written(batch, auditLog.head().seq());
        pending.clear();
        lost.add(-missing);
        succeeded();
    }

    private void attempt(Attempt attempt) throws IOException {
        try {
            triedAt = clock.instant();
            attempt.run();
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            failed(e);
            throw e;
        }
        end = auditLog.end();
        auditLog.lastCorruption().ifPresent(this::raiseBrokenAlarm);
    }

    private void drainQueue() {
        if (pending.size() < MAX_QUEUED_PER_WRITE) {
            queue.drainTo(pending, MAX_QUEUED_PER_WRITE - pending.size());
        }
    }

    private void failed(Throwable e) {
        if (failingSince == null) {
            failingSince = clock.instant();
            log.error("the audit log cannot be written", e);
            alarms.raise(
                    Subject.of(AlarmType.AUDIT_LOG),
                    "the audit log cannot be written",
                    "changes and console actions are refused; reads and heartbeats continue",
                    String.valueOf(e.getMessage()));
        }
    }

    private void succeeded() {
        Instant since = failingSince;
        if (since != null) {
            failingSince = null;
            alarms.clear(Subject.of(AlarmType.AUDIT_LOG));
            log.info("the audit log is writable again after {}", Duration.between(since, clock.instant()));
        }
    }

    /**
     * Raises the alarm for a modified or corrupted log. The alarm stays active until the gateway restarts, because the
     * missing lines cannot be recovered.
     */
    void raiseBrokenAlarm(String problem) {
        alarms.raise(
                Subject.of(AlarmType.AUDIT_BROKEN),
                "the audit log was modified or corrupted: " + problem,
                "missing lines cannot be recovered; audit logging continues, and the corruption is recorded in the log",
                "run scripts/audit-verify to find the first invalid line, and find out what modified the log (for example,"
                        + " a log rotation tool); then restart the gateway to clear this alarm");
    }

    private void flushAndReport() {
        try {
            if (isRetryDue()) {
                flush();
            }
        } catch (IOException e) {
            log.debug("the audit log still cannot be written", e); // failed() already logged an error
        }
    }

    private void forceAndReport() {
        try {
            force();
        } catch (IOException e) {
            log.debug("the audit log cannot be synced to disk", e); // failed() already logged an error
        }
    }

    private synchronized boolean isRetryDue() {
        Instant last = triedAt;
        return failingSince == null
                || last == null
                || Duration.between(last, clock.instant()).abs().compareTo(RETRY_INTERVAL) >= 0;
    }

    /**
     * Writes the number and hash of the last durable audit line to the gateway's application log. If the application
     * log is shipped to another machine, these values can later prove that the audit log was not truncated or
     * rewritten.
     */
    synchronized void logHead() {
        ChainHead head = auditLog.forcedHead();
        if (!head.equals(loggedHead)) {
            loggedHead = head;
            log.info(
                    "audit log: head {} (last line's number and hash;"
                            + " pass this value to audit-verify --head to detect truncation)",
                    head);
        }
    }

    /** Writes all queued events and closes the log. */
    @Override
    public void close() throws IOException {
        // Do not use shutdownNow(): interrupting the writer thread would close the file channel in the middle of a
        // line.
        executor.shutdown();
        try {
            while (!queue.isEmpty()) {
                flush();
            }
            enqueueGuaranteed(limiter.drainAll());
            flush();
        } finally {
            synchronized (this) {
                auditLog.close();
            }
            logHead();
        }
    }
}
