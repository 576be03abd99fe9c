package io.rollcall.server.audit;

import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.adminui.ConsoleReports.EventPage;
import io.rollcall.adminui.ConsoleReports.RefusalCount;
import io.rollcall.adminui.ConsoleReports.VerifiedLines;
import io.rollcall.adminui.EventQuery;
import io.rollcall.server.api.xds.NackListener;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.auth.IdentityListener;
import io.rollcall.server.auth.cert.HandshakeFailure;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.RefusalListener;
import io.rollcall.server.error.RefusedException;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.reload.ReloadListener;
import io.rollcall.server.ops.watchdog.ThreadHeartbeat;
import io.rollcall.server.registry.AuditEnd;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RosterListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The audit log, which has one line for each change and each security decision. Every line contains the hash of the
 * previous line. Other packages declare listener interfaces for their events, and this class provides the
 * implementations.
 *
 * <pre>
 *   registry ───────────▶ ChangeAudit ────────┐
 *   console ────────────▶ ConsoleActionAudit ─┼─▶ AuditTrail ──▶ AuditLog (files, hash chain, rotation)
 *   identity, refusals ─▶ AccessAudit ────────┤   (queue)           │ closed files
 *   xDS clients ────────▶ XdsAudit ───────────┤                     ▼
 *   reloaded files ─────▶ ReloadAudit ────────┘                  AuditArchiver (per-namespace archives, retention)
 * </pre>
 *
 * <p>While the log cannot be written, the gateway refuses registry changes and console actions. Reads and heartbeats
 * keep working, because they are not logged when they succeed. This class is thread-safe.
 */
public final class Audit implements AutoCloseable {
    private final AuditTrail trail;
    private final AuditArchiver archiver;
    private final ChangeAudit changes;
    private final AccessAudit access;
    private final ConsoleActionAudit console;
    private final ReloadAudit reloads;
    private final RosterAudit roster;
    private final XdsAudit xds;
    private final Clock clock;

    private Audit(AuditTrail trail, AuditArchiver archiver, AuditRateLimiter limiter, Duration retention, Clock clock) {
        this.trail = trail;
        this.archiver = archiver;
        this.changes = new ChangeAudit(trail, limiter, clock);
        this.access = new AccessAudit(trail, limiter, clock);
        this.console = new ConsoleActionAudit(trail, limiter, clock);
        this.reloads = new ReloadAudit(trail, clock);
        this.roster = new RosterAudit(trail, changes, retention, clock);
        this.xds = new XdsAudit(trail, limiter);
        this.clock = clock;
    }

    /**
     * Opens the log in the gateway's data directory and records the startup.
     *
     * @param clock the wall clock, for timestamps
     * @param nanos the monotonic clock, for rate limits
     * @param version the gateway's version
     * @param alarms receives an alarm while the log cannot be written
     * @param storedEnd a copy of the audit log's last lines, as saved in the registry store; empty if the store does
     *     not keep such a copy
     * @throws IOException if the log cannot be written; the message includes a remedy
     */
    public static Audit open(
            Path dataDir,
            Settings settings,
            Clock clock,
            LongSupplier nanos,
            String version,
            Alarms alarms,
            Optional<AuditEnd> storedEnd)
            throws IOException {
        Path directory = dataDir.resolve(AuditFiles.DIRECTORY);
        AuditLog log = AuditLog.open(directory, settings, clock, storedEnd);
        HeadComparison comparison = new HeadComparison(new AuditFiles(directory), log.head());
        AuditRateLimiter limiter = new AuditRateLimiter(clock, nanos);
        AuditTrail trail = new AuditTrail(log, limiter, alarms, clock);
        try {
            trail.record(List.of(AuditEvent.of(clock.instant(), Kind.GATEWAY_STARTED)
                    .with("version", version)
                    .with("process", ProcessHandle.current().pid())));
            compare(trail, comparison, storedEnd.map(AuditEnd::head).orElse(""), clock);
        } catch (IOException | RuntimeException | Error e) {
            close(log, e);
            throw e;
        }
        trail.logHead();
        trail.start();
        AuditArchiver archiver = new AuditArchiver(directory, settings, trail, alarms, clock, step -> {});
        archiver.start();
        return new Audit(trail, archiver, limiter, settings.get(Setting.AUDIT_RETENTION), clock);
    }

    /**
     * Checks at startup that the audit log still contains the last line whose number and hash were saved in the store.
     * If that line is missing or has a different hash, logs a {@code chain-broken} event and raises an alarm.
     */
    private static void compare(AuditTrail trail, HeadComparison comparison, String storedHead, Clock clock)
            throws IOException {
        Optional<String> fault = comparison.compareWith(storedHead);
        if (fault.isPresent()) {
            trail.raiseBrokenAlarm(fault.get());
            trail.markExistingLinesUnverified();
            trail.record(List.of(AuditEvent.of(clock.instant(), Kind.CHAIN_BROKEN)
                    .with("store_head", storedHead)
                    .with("message", fault.get())));
        }
    }

    private static void close(AuditLog log, Throwable failure) {
        try {
            log.close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /**
     * Returns a snapshot of the end of the log: the last line's number and hash, and any lines not yet forced to disk.
     * The registry's store saves this snapshot with each commit. Never blocks.
     */
    public AuditEnd end() {
        return trail.end();
    }

    /** Returns the sink that records the registry's changes. */
    public AuditSink changes() {
        return changes;
    }

    /** Returns the listener that records when the gateway starts and stops serving a namespace. */
    public RegistryListener namespaces() {
        return changes;
    }

    /** Returns the listener that records the gateways of a gateway cluster. */
    public RosterListener roster() {
        return roster;
    }

    /** Returns the listener that records new connections and accepted tokens. */
    public IdentityListener access() {
        return access;
    }

    /** Returns the listener that records refused calls, for use by the outermost gRPC server interceptor. */
    public RefusalListener refusals() {
        return access;
    }

    /** Records a refused request that is not a gRPC call. */
    public void refused(CallIdentity caller, String method, RefusedException refusal) {
        access.refused(caller, method, refusal);
    }

    /** Returns the listener that records console sign-ins and actions. */
    public ConsoleAudit console() {
        return console;
    }

    /** Returns the latest matching events from memory, newest first. */
    public EventPage recent(EventQuery query) {
        return trail.recent().find(query);
    }

    /**
     * Returns the range of lines whose hash chain is known to be intact. The range covers the tail of the log that was
     * verified at startup, and all lines written since.
     */
    public Optional<VerifiedLines> verifiedLines() {
        return trail.verifiedLines();
    }

    /**
     * Sets a listener to call after each logged event, except for registry changes. The listener receives the event's
     * namespace, if any, and must not block.
     */
    public void onEvent(Consumer<Optional<NamespaceName>> listener) {
        trail.recent().onEvent(listener);
    }

    /** Returns the number of refusals per reason since startup, most frequent first. */
    public List<RefusalCount> refusalCounts() {
        Stream<RefusalCount> calls = Arrays.stream(Refusal.values())
                .map(reason -> new RefusalCount(reason.name(), refusals(reason), Remedies.of(reason.name())));
        Stream<RefusalCount> handshakes = Arrays.stream(HandshakeFailure.Reason.values())
                .map(reason -> new RefusalCount(reason.name(), handshakeFailures(reason), Remedies.of(reason.name())));
        return Stream.concat(calls, handshakes)
                .filter(refused -> refused.count() > 0)
                .sorted(Comparator.comparing(RefusalCount::count).reversed())
                .toList();
    }

    /**
     * Returns whether the audit log is writable. While the log is unwritable, registry changes are refused and other
     * audit events wait in a queue. Never blocks.
     */
    public boolean isWritable() {
        return trail.isWritable();
    }

    /**
     * Returns the number of audit events that were dropped because the queue was full. The count is reset once it has
     * been written to the audit log.
     */
    public long lost() {
        return trail.lost();
    }

    /**
     * Returns the number of calls refused for this reason since startup, including refusals that were not logged
     * individually because of rate limiting.
     */
    public long refusals(Refusal reason) {
        return access.count(reason);
    }

    /** Returns the number of handshakes that failed for this reason since startup. */
    public long handshakeFailures(HandshakeFailure.Reason reason) {
        return access.count(reason);
    }

    /** Returns the listener that records reloads of configuration files. */
    public ReloadListener reloads() {
        return reloads;
    }

    /** Returns the listener that records each NACK, which an xDS client sends when it rejects an update. */
    public NackListener xds() {
        return xds;
    }

    /** Returns the progress signals of the audit threads, which the watchdog uses to detect a hung thread. */
    public List<ThreadHeartbeat> threadHeartbeats() {
        return List.of(trail.threadHeartbeat(), archiver.threadHeartbeat());
    }

    /** Records the shutdown and closes the log. */
    @Override
    public void close() throws IOException {
        archiver.close();
        changes.finishSummaries();
        trail.enqueue(AuditEvent.of(clock.instant(), Kind.GATEWAY_STOPPED));
        trail.close();
    }
}
