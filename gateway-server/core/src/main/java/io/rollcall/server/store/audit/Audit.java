package io.rollcall.server.store.audit;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.process.Build;
import io.rollcall.server.access.auth.IdentityListener;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.expiry.Lockout;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalListener;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.reload.ReloadListener;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.Database;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log, which has one record for each change and each security decision. The records are rows in SQLite, and
 * form one hash chain per namespace. Other packages declare listener interfaces for their events, and this class
 * provides the implementations.
 *
 * <pre>
 *   registry ───────────▶ ChangeAudit ─┐                                          ┌─▶ Events page
 *   identity, refusals ─▶ AccessAudit ─┤                                          ├─▶ AuditStream
 *   xDS clients ────────▶ AccessAudit ─┼─▶ AuditTrail ─▶ AuditTables  AuditReader ┼─▶ AuditSource.export
 *   reloaded files ─────▶ ReloadAudit ─┤   (queue)            │            ▲      └─▶ AuditSource.verify
 *   console ───────────────────────────┤                      └─▶ SQLite ──┘
 *   Checkpoints, AuditRetention ───────┘
 * </pre>
 *
 * <p>While the log cannot be written, the gateway refuses registry changes and console actions. Reads and heartbeats
 * keep working, because they are not logged when they succeed. This class is thread-safe.
 */
public final class Audit implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Audit.class);

    private static final Duration FLUSH_PERIOD = Duration.ofMillis(100);
    private static final Duration RETENTION_PERIOD = Duration.ofSeconds(1);
    private static final Duration CHECKPOINT_PERIOD = Duration.ofMinutes(5);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final AuditRateLimiter limiter;
    private final AuditTrail trail;
    private final AuditReader reader;
    final Checkpoints checkpoints;
    final AuditRetention retention;
    private final ChangeAudit changes;
    private final AccessAudit access;
    private final LastRefusals lastRefusals;
    private final Clock clock;
    private final FlushMonitor flushes = new FlushMonitor(WRITE_TIMEOUT);
    private final SharedTimer writer = new SharedTimer("audit-writer");
    private final SharedTimer changeWriter = new SharedTimer("audit-changes");
    final SharedTimer maintenance = new SharedTimer("audit-maintenance");

    /**
     * The separate audit database, which this class has opened and must close. Null if the audit log is in the database
     * of the embedded SQLite store, which closes that database itself.
     */
    private final @Nullable Database ownDatabase;

    private @Nullable AuditStream stream;

    /** Opens the database, but writes nothing and starts no thread. */
    Audit(
            Path dataDir,
            @Nullable SqliteStore store,
            AuditSettings settings,
            Tenants tenants,
            Clock clock,
            Ticker ticker,
            Alarms alarms)
            throws IOException {
        Database database = store == null ? AuditDatabase.open(dataDir) : store.database();
        String name = store == null ? AuditDatabase.FILE : SqliteStore.FILE;
        this.ownDatabase = store == null ? database : null;
        this.limiter = new AuditRateLimiter(clock, ticker);
        this.trail = new AuditTrail(database, limiter, alarms, clock);
        this.reader = new AuditReader(database.path());
        this.checkpoints = new Checkpoints(dataDir, name, trail, reader, tenants, alarms, clock);
        this.retention = new AuditRetention(settings, tenants, trail, reader, checkpoints, alarms, clock);
        this.changes = new ChangeAudit(trail, limiter, clock, store != null);
        this.lastRefusals = new LastRefusals(clock);
        this.access = new AccessAudit(trail, limiter, lastRefusals, clock);
        this.clock = clock;
        if (store != null) {
            store.commitThrough(changes::commit);
        }
    }

    /**
     * Opens the log in the gateway's data directory and records the startup.
     *
     * @param store the embedded store, whose database then holds the log; null with any other store. The caller must
     *     close the log before the store.
     * @throws IOException if the log cannot be written; the message includes a remedy
     */
    public static Audit open(BasePart base, Path dataDir, @Nullable SqliteStore store) throws IOException {
        AuditSettings settings = AuditSettings.from(base.config());
        Audit audit = new Audit(dataDir, store, settings, base.tenants(), base.clock(), base.ticker(), base.alarms());
        try {
            if (settings.isStreamed()) {
                audit.stream = new AuditStream(audit.reader, System.out, dataDir, CLOSE_TIMEOUT);
            }
            audit.recordStartup(Build.current().toString());
        } catch (IOException | RuntimeException | Error e) {
            try {
                audit.release();
            } catch (IOException suppressed) {
                e.addSuppressed(suppressed);
            }
            throw e;
        }
        audit.startThreads();
        return audit;
    }

    void recordStartup(String version) throws IOException {
        checkpoints.start(AuditEvent.of(clock.instant(), Kind.GATEWAY_STARTED)
                .with("version", version)
                .with("process", ProcessHandle.current().pid()));
    }

    /**
     * Starts the periodic deletion of old audit records. Call this method once, after the {@link Tenants} have been
     * loaded. The log's size limit is divided among the tenants, so the deletion must know which tenant each namespace
     * belongs to.
     */
    public void startRetention() {
        repeat(maintenance, RETENTION_PERIOD, () -> maintain(retention::enforce));
    }

    private void startThreads() {
        repeat(writer, FLUSH_PERIOD, () -> flushes.run(trail::flushIfDue));
        repeat(maintenance, CHECKPOINT_PERIOD, () -> maintain(checkpoints::writeIfChanged));
        if (stream != null) {
            stream.start();
        }
    }

    private static void repeat(SharedTimer timer, Duration period, Runnable task) {
        timer.repeat(() -> ThreadHeartbeat.whileWaiting(task), period);
    }

    private interface Maintenance {
        void run() throws IOException;
    }

    private void maintain(Maintenance task) {
        try {
            if (trail.isWritable()) {
                task.run();
            }
        } catch (IOException e) {
            log.warn("audit log maintenance failed and will be retried: {}", e.getMessage());
        }
    }

    /**
     * Returns the audit log's writer, for callers that build their own events instead of using one of this class's
     * listeners.
     */
    public AuditTrail trail() {
        return trail;
    }

    /** Returns the rate limiter for the events that are passed to {@link #trail}. */
    public AuditRateLimiter limiter() {
        return limiter;
    }

    public AuditReader reader() {
        return reader;
    }

    /**
     * Returns the number and hash of the audit log's latest checkpoint record, in the form that {@code audit verify
     * --head} accepts.
     */
    public String head() {
        return checkpoints.head().toString();
    }

    /** Returns the sink that records the registry's changes. */
    public AuditSink changes() {
        return changes;
    }

    /**
     * Enables a timeout of five seconds for writes to the audit log. When a write takes longer, the log is marked as
     * unwritable. Call this method only once.
     *
     * @return a sink to use instead of {@link #changes}, whose writes fail when the timeout expires
     */
    public AuditSink limitWriteTime() {
        repeat(changeWriter, FlushMonitor.CHECK_INTERVAL, () -> {
            if (flushes.check()) {
                trail.failed(TimeLimitedAuditSink.timedOut(WRITE_TIMEOUT));
            }
        });
        return new TimeLimitedAuditSink(changes, changeWriter, WRITE_TIMEOUT, trail::failed);
    }

    /** Returns the listener that records when the gateway starts and stops serving a namespace. */
    public RegistryListener namespaces() {
        return changes;
    }

    /** Returns the listener that records new connections and accepted tokens. */
    public IdentityListener access() {
        return access;
    }

    /** Returns the listener that records refused calls, for use by the outermost gRPC server interceptor. */
    public RefusalListener refusals() {
        return access;
    }

    public LastRefusals lastRefusals() {
        return lastRefusals;
    }

    /** Returns how often a {@link Refusal} or a {@link HandshakeFailure.Reason} has occurred since the start. */
    public long refusals(Enum<?> reason) {
        return access.count(reason);
    }

    /**
     * Returns whether the audit log is writable. While the log is unwritable, registry changes are refused and other
     * audit events wait in a queue. Never blocks.
     */
    public boolean isWritable() {
        return trail.isWritable();
    }

    /**
     * Logs the pending summaries of rate-limited events now. Call this method when a namespace is deleted, so that none
     * of its summaries is dated after the deletion. Never blocks.
     */
    public void flushSummaries() {
        trail.enqueueGuaranteed(limiter.drainAll());
    }

    /** Returns the listener that records reloads of configuration files. */
    public ReloadListener reloads() {
        return new ReloadAudit(trail, clock);
    }

    /**
     * Records the likely reason why some nodes were suspected or have failed, such as expired or refused credentials.
     * Never blocks.
     */
    public void recordLockout(Lockout lockout) {
        List<Integer> nodes = lockout.nodes().stream().map(NodeId::value).toList();
        trail.enqueue(AuditEvent.of(clock.instant(), AuditEvent.Kind.LIKELY_CAUSE)
                .in(lockout.namespace())
                .with("nodes", nodes)
                .with("status", lockout.status().name().toLowerCase(Locale.ROOT))
                .with("cause", lockout.cause().code())
                .with("message", lockout.describe()));
    }

    /** Returns the listener that records each NACK, which an xDS client sends when it rejects an update. */
    public Consumer<Nack> xds() {
        return access::rejected;
    }

    /** Returns the progress signals of the audit threads, which the watchdog uses to detect a hung thread. */
    public List<ThreadHeartbeat> threadHeartbeats() {
        return List.of(writer.heartbeat(), maintenance.heartbeat());
    }

    /** Records the shutdown and closes the log. */
    @Override
    public void close() throws IOException {
        if (writer.isShutdown()) {
            return;
        }
        retention.stop();
        // Do not interrupt the threads, because an interrupt would make a running disk flush fail.
        List<SharedTimer> timers = List.of(writer, changeWriter, maintenance);
        timers.forEach(SharedTimer::shutdown);
        try {
            for (SharedTimer timer : timers) {
                if (!Uninterruptibles.awaitTerminationUninterruptibly(timer, CLOSE_TIMEOUT)) {
                    log.warn(
                            "{} is still waiting for the disk",
                            timer.heartbeat().name());
                }
            }
            trail.flush();
            changes.finishSummaries();
            flushSummaries();
            trail.record(AuditEvent.of(clock.instant(), Kind.GATEWAY_STOPPED));
            checkpoints.writeIfChanged();
        } finally {
            release();
        }
    }

    /**
     * Closes the audit stream, the reader and, last, the separate audit database if there is one. The connection that
     * writes must be closed last, because SQLite merges the write-ahead log into the database when the last connection
     * closes, and a read-only connection cannot do that.
     */
    private void release() throws IOException {
        try (ownDatabase;
                reader) {
            if (stream != null) {
                stream.close();
            }
        }
    }
}
