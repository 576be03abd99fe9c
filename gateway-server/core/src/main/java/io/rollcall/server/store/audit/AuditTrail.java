package io.rollcall.server.store.audit;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import io.rollcall.server.store.audit.AuditTables.Position;
import io.rollcall.server.store.sqlite.Database;
import io.rollcall.server.store.sqlite.Database.Work;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes all writes to the audit log. Depending on the type of event, a caller either waits until the event is
 * written or adds it to a queue:
 *
 * <ul>
 *   <li>Console actions use {@link #record}, which returns when the record is durable, or throws.
 *   <li>Registry changes in the embedded SQLite store use {@link #commitWith}, which commits the changes and their
 *       records in one transaction.
 *   <li>Registry changes in any other store use {@link #recordUnconfirmed}, which makes the records durable first. The
 *       caller then commits the changes, and reports the outcome with {@link #confirm} or {@link #retract}.
 *   <li>Refusals, new connections and accepted tokens use {@link #enqueue}, which never blocks. {@link #flush} writes
 *       the queued events later.
 * </ul>
 *
 * <p>Each transaction contains up to {@value #MAX_QUEUED_PER_WRITE} queued events, followed by the caller's events.
 * While the log cannot be written, the queue keeps the first {@value #QUEUE_CAPACITY} events, and further events are
 * dropped. When the log becomes writable again, this class writes the queued events and records how many were dropped.
 *
 * <p>This class is thread-safe.
 */
public final class AuditTrail {
    private static final Logger log = LoggerFactory.getLogger(AuditTrail.class);

    static final int QUEUE_CAPACITY = 16_384;
    private static final int MAX_QUEUED_PER_WRITE = 256;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Database database;
    private final AuditRateLimiter limiter;
    private final Alarms alarms;
    private final Clock clock;
    private final BlockingQueue<AuditEvent> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
    private final BlockingQueue<AuditEvent> guaranteed = new LinkedBlockingQueue<>();
    private final Set<String> runningActions = ConcurrentHashMap.newKeySet();
    private final LongAdder lost = new LongAdder();
    private final LongAdder failures = new LongAdder();

    /**
     * Serializes the transactions. The lock is fair, so that during a long flush the registry's writer waits for at
     * most one transaction.
     */
    private final Lock lock = new ReentrantLock(true);

    /** Events that were taken from the queues, but are not in the log yet. The next write starts with these events. */
    private final List<AuditEvent> pending = new ArrayList<>();

    private @Nullable AuditTables tables;
    private volatile Consumer<Optional<NamespaceName>> listener = _ -> {};
    private volatile Function<NamespaceName, String> namespaceIds = _ -> "";
    private volatile @Nullable Instant failingSince;
    private volatile Instant failedAt = Instant.EPOCH;

    /** The IDs of the audit records that the last {@link #recordUnconfirmed} call wrote. */
    private IdRange lastChanges = IdRange.NONE;

    /**
     * The IDs of the audit records that describe registry changes whose commit is still in progress. The range equals
     * {@link #lastChanges} during the commit, and is empty afterward.
     */
    private volatile IdRange unconfirmed = IdRange.NONE;

    /**
     * The IDs of the audit records from the most recent registry commit that failed. Those records describe changes
     * that never took effect, so the next write to the audit log removes them from the console's Events page.
     * {@code isRetractedListed} is true until that write.
     */
    private volatile IdRange retracted = IdRange.NONE;

    private boolean isRetractedListed;

    AuditTrail(Database database, AuditRateLimiter limiter, Alarms alarms, Clock clock) {
        this.database = database;
        this.limiter = limiter;
        this.alarms = alarms;
        this.clock = clock;
    }

    private record IdRange(long first, long last) {
        static final IdRange NONE = new IdRange(0, -1);

        boolean contains(long id) {
            return first <= id && id <= last;
        }
    }

    /**
     * Queues an event without blocking. If the queue is full, the event is dropped, and a later record reports the
     * number of dropped events.
     */
    public void enqueue(AuditEvent event) {
        event.identifyNamespace(namespaceIds);
        if (!queue.offer(event)) {
            lost.increment();
        }
    }

    /** Like {@link #enqueue}, but the events are never dropped and are written before all later events. */
    void enqueueGuaranteed(List<AuditEvent> events) {
        events.forEach(event -> event.identifyNamespace(namespaceIds));
        guaranteed.addAll(events);
    }

    /**
     * Writes an event after previously queued events, and blocks until it is durable.
     *
     * @throws IOException if the event cannot be written, in which case it is not retried
     */
    public void record(AuditEvent event) throws IOException {
        write(List.of(event), database::commit);
    }

    /**
     * Like {@link #record}, for an action that runs afterward. The action {@linkplain #isRunning is running} until the
     * caller runs the returned task.
     */
    public Runnable recordAction(String actionId, AuditEvent event) throws IOException {
        runningActions.add(actionId);
        try {
            record(event);
        } catch (IOException | RuntimeException e) {
            runningActions.remove(actionId);
            throw e;
        }
        return () -> {
            runningActions.remove(actionId);
            listener.accept(event.visibleTo());
        };
    }

    /** Returns whether an action has been recorded, but may still fail. */
    public boolean isRunning(String actionId) {
        return runningActions.contains(actionId);
    }

    /** Commits the events and the registry's changes in one transaction, or commits neither. */
    void commitWith(List<AuditEvent> events, Work changes) throws IOException {
        write(events, records -> database.commit(both(changes, records)));
    }

    /**
     * Like {@link #record}, for events that describe registry changes that a separate store, such as etcd, will commit
     * afterward. The records are {@linkplain #isUncommitted hidden from the Events page} until {@link #confirm} is
     * called.
     */
    List<Position> recordUnconfirmed(List<AuditEvent> events) throws IOException {
        if (events.isEmpty() && isWritable()) {
            return List.of();
        }
        lock.lock();
        try {
            // The Events page must hide these records until the registry changes are committed. Store their IDs in
            // "unconfirmed" before the audit transaction commits, so that a reader can never find the records without
            // also seeing that they are unconfirmed.
            return write(
                    events,
                    records -> database.commit(both(records, connection -> {
                        long last = tables(connection).lastId();
                        lastChanges = new IdRange(last - events.size() + 1, last);
                        unconfirmed = lastChanges;
                    })));
        } catch (IOException | RuntimeException e) {
            // The write has failed, so later records will reuse these IDs. Those records must not be hidden.
            unconfirmed = IdRange.NONE;
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Reports that the changes of the last {@link #recordUnconfirmed} call were committed. */
    void confirm() {
        unconfirmed = IdRange.NONE;
    }

    /** Reports that the changes of the last {@link #recordUnconfirmed} call failed to commit. */
    void retract(List<AuditEvent> corrections) {
        lock.lock();
        try {
            retracted = lastChanges;
            isRetractedListed = true;
            unconfirmed = IdRange.NONE;
            enqueueGuaranteed(corrections);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether an audit record describes a registry change that has not been committed. The Events page must
     * hide that record, because no change may be visible before it is durable (D2).
     */
    public boolean isUncommitted(ListedRecord record) {
        return unconfirmed.contains(record.id()) || retracted.contains(record.id());
    }

    /**
     * Writes a checkpoint, which is a record with the number and hash of every other hash chain's last record. Returns
     * when the checkpoint is durable.
     *
     * @param isDeleted tests whether a chain belongs to a deleted namespace, and may be removed once it has no events
     */
    Position checkpoint(Predicate<String> isDeleted) throws IOException {
        AuditEvent checkpoint = AuditEvent.of(clock.instant(), Kind.CHECKPOINT).inChain(Chain.CHECKPOINTS);
        Work removal = connection -> tables(connection).removeEmptied(isDeleted, checkpoint);
        return write(List.of(checkpoint), records -> database.commit(both(removal, records)))
                .getFirst();
    }

    /**
     * Deletes a hash chain's records up to {@code lastSeq}, and appends the event {@code deletion} in the same
     * transaction.
     */
    void delete(AuditEvent deletion, long lastSeq, long bytes) throws IOException {
        Work delete = connection -> tables(connection).delete(deletion.chain(), lastSeq, bytes);
        write(List.of(deletion), records -> database.commitWithoutSync(both(delete, records)));
    }

    /**
     * If the last write failed, attempts another write to check whether the log has become writable again.
     *
     * @throws IOException if the log still cannot be written; the message includes a remedy
     */
    void probe() throws IOException {
        if (!isWritable()) {
            write(List.of(), database::commit);
        }
    }

    /**
     * Writes the queued events, and makes them durable. This method releases the lock before it waits for the disk, so
     * that it does not delay the commits of registry changes.
     */
    void flush() throws IOException {
        probe();
        boolean hasWritten = writeQueued();
        // The rate limiter counts the events that it suppresses, and reports the counts in summary events. Collect
        // those summaries only here, where the log is known to be writable. While the log is unwritable, they stay in
        // the limiter, which keeps counting.
        enqueueGuaranteed(limiter.drainDue());
        hasWritten |= writeQueued();
        try {
            if (hasWritten) {
                database.sync();
            }
        } catch (IOException e) {
            failed(e);
            throw e;
        }
    }

    /** Writes the events that are queued now, and returns whether there were any. */
    private boolean writeQueued() throws IOException {
        if (queue.isEmpty() && guaranteed.isEmpty() && lost() == 0) {
            return false;
        }
        for (int batch = queue.size() / MAX_QUEUED_PER_WRITE; batch >= 0; batch--) {
            write(List.of(), database::commitWithoutSync);
        }
        return true;
    }

    /** Like {@link #flush}, but does not throw, and retries a failed write only after a pause. */
    void flushIfDue() {
        try {
            if (isWritable()
                    || Duration.between(failedAt, clock.instant()).abs().compareTo(RETRY_INTERVAL) >= 0) {
                flush();
            }
        } catch (IOException e) {
            log.debug("the audit log still cannot be written", e); // failed() already logged an error
        }
    }

    /** Writes the pending events and then the given events, and returns the positions of the given events. */
    private List<Position> write(List<AuditEvent> events, Database.Committer committer) throws IOException {
        events.forEach(event -> event.identifyNamespace(namespaceIds));
        lock.lock();
        try {
            guaranteed.drainTo(pending);
            queue.drainTo(pending, MAX_QUEUED_PER_WRITE - pending.size());
            long dropped = lost();
            List<AuditEvent> batch = batch(dropped, events);
            List<Position> positions = new ArrayList<>();
            committer.commit(connection -> {
                if (isRetractedListed) {
                    tables(connection).unlist(retracted.first(), retracted.last());
                }
                positions.addAll(tables(connection).append(batch));
            });
            isRetractedListed = false;
            pending.clear();
            lost.add(-dropped);
            succeeded(batch);
            return positions.subList(batch.size() - events.size(), batch.size());
        } catch (IOException | RuntimeException e) {
            failed(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private List<AuditEvent> batch(long dropped, List<AuditEvent> events) {
        List<AuditEvent> batch = new ArrayList<>();
        Instant since = failingSince;
        if (since != null) {
            batch.add(AuditEvent.of(clock.instant(), Kind.RESUMED).with("failed_since", since.toString()));
        }
        batch.addAll(pending);
        if (dropped > 0) {
            batch.add(AuditEvent.of(clock.instant(), Kind.DROPPED).with("events", dropped));
        }
        batch.addAll(events);
        return batch;
    }

    private static Work both(Work first, Work second) {
        return connection -> {
            first.run(connection);
            second.run(connection);
        };
    }

    private AuditTables tables(Connection connection) throws SQLException {
        if (tables == null || !tables.uses(connection)) {
            tables = new AuditTables(connection);
        }
        return tables;
    }

    /** Marks the log as unwritable until the next write succeeds. */
    synchronized void failed(Exception e) {
        failures.increment();
        failedAt = clock.instant();
        if (failingSince == null) {
            failingSince = failedAt;
            log.error("the audit log cannot be written", e);
            alarms.raise(
                    Subject.of(AlarmType.AUDIT_LOG),
                    "the audit log cannot be written",
                    "changes and console actions are refused; reads and heartbeats continue",
                    String.valueOf(e.getMessage()));
        }
    }

    private synchronized void succeeded(List<AuditEvent> written) {
        Instant since = failingSince;
        if (since != null) {
            failingSince = null;
            alarms.clear(Subject.of(AlarmType.AUDIT_LOG));
            log.info("the audit log is writable again after {}", Duration.between(since, clock.instant()));
        }
        for (AuditEvent event : written) {
            if (event.kind() != Kind.CHANGE && event.kind() != Kind.CHECKPOINT) {
                // Do not propagate an exception from the listener. The event has already been committed, so the caller
                // must not conclude that its write has failed.
                CatchAll.failureOf(() -> listener.accept(event.visibleTo()))
                        .ifPresent(failure -> log.error("a listener for audit events failed", failure));
            }
        }
    }

    /**
     * Sets the function that tells apart the namespaces that have had the same name (see
     * {@link AuditReader#lastNumberOfEarlier}).
     *
     * @param ids returns the ID of the namespace to which an event under a name belongs now, or an empty string if the
     *     name is unused; must not block
     */
    public void identifyNamespaces(Function<NamespaceName, String> ids) {
        namespaceIds = ids;
    }

    /**
     * Sets a listener to call after each logged event, except for registry changes and checkpoints. The listener
     * receives the event's namespace, if any, and must not block.
     */
    public void onEvent(Consumer<Optional<NamespaceName>> newListener) {
        listener = newListener;
    }

    /**
     * Returns the number of audit events that were dropped because the queue was full. The count is reset once it has
     * been written to the audit log.
     */
    public long lost() {
        return lost.sum();
    }

    /** Returns the number of writes that have failed since startup. Never blocks. */
    public long failures() {
        return failures.sum();
    }

    /** Returns whether the last write succeeded. Never blocks. */
    boolean isWritable() {
        return failingSince == null;
    }
}
