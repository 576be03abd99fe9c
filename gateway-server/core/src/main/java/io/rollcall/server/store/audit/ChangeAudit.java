package io.rollcall.server.store.audit;

import com.google.common.collect.Lists;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditTables.Position;
import io.rollcall.server.store.sqlite.Database.Work;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Records the registry's changes in the audit log. The embedded store commits a change and its record in one
 * transaction. With any other store, the record is durable before the change is committed:
 *
 * <pre>
 *   success: decide the change ──▶ write its record ──▶ commit the change ──▶ reply
 *   failure: decide the change ──▶ write its record ──▶ the commit fails ──▶ write a "not-committed" record
 * </pre>
 *
 * <p>If the gateway crashes between the write and the commit, the log contains a change that never took effect. Readers
 * can recognize such a change by its revision. The next owner writes a {@code namespace-opened} record with the last
 * committed revision, and the uncommitted change has a higher one.
 *
 * <p>Changes are reported to this class on the registry's writer thread, or on the thread of a
 * {@link TimeLimitedAuditSink}. The opening or closing of a namespace is reported on the thread that opens or closes
 * the namespace.
 */
final class ChangeAudit implements AuditSink, RegistryListener {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    /** The maximum number of changes in one record. A command that makes more changes has several records. */
    private static final int MAX_CHANGES_PER_RECORD = 50;

    private final AuditTrail trail;
    private final AuditRateLimiter limiter;
    private final Clock clock;
    private final boolean isInStoreTransaction;

    /** The audit events that will be written in the same transaction as the embedded SQLite store's next commit. */
    private List<AuditEvent> staged = List.of();

    /**
     * For each namespace, the numbers of the audit records that describe the latest registry commit. If that commit
     * fails, a {@code not-committed} record refers to these numbers. The embedded SQLite store does not need this map,
     * because it commits the changes and their audit records in one transaction.
     */
    private final Map<String, SeqRange> uncommitted = new ConcurrentSkipListMap<>();

    /**
     * The repeated node registrations that are part of the current commit, but get no individual audit record. If the
     * commit succeeds, they are passed to {@link RegistrationSummarizer}, which logs them later as a summary.
     */
    private final Map<NamespaceName, List<CommandOutcome>> summarized = new ConcurrentHashMap<>();
    /**
     * Creates the listener that records registry changes in the audit log.
     *
     * @param isInStoreTransaction whether the audit records are written in the same transaction as the changes. This is
     *     true for the embedded SQLite store, which calls {@link #commit} to commit both
     */
    ChangeAudit(AuditTrail trail, AuditRateLimiter limiter, Clock clock, boolean isInStoreTransaction) {
        this.isInStoreTransaction = isInStoreTransaction;
        this.trail = trail;
        this.limiter = limiter;
        this.clock = clock;
    }

    /** The numbers of the first and last records that one commit has added to a namespace's chain. */
    private record SeqRange(long first, long last) {}

    @Override
    public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
        // Use enqueueGuaranteed(). If many namespaces open at the same time, the ordinary queue could drop this event,
        // or write it after the namespace's first change.
        AuditEvent opened = AuditEvent.of(clock.instant(), Kind.NAMESPACE_OPENED)
                .in(namespace)
                .with("revision", state.revision())
                .with("epoch", state.bootstrap().epoch())
                .with("term", state.leader().term());
        trail.enqueueGuaranteed(List.of(opened));
    }

    @Override
    public void demoted(NamespaceName namespace) {
        trail.enqueueGuaranteed(
                List.of(AuditEvent.of(clock.instant(), Kind.NAMESPACE_CLOSED).in(namespace)));
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        if (uncommitted.containsKey(namespace.value())) {
            trail.confirm();
        }
        List<CommandOutcome> outcomes = summarized.remove(namespace);
        if (outcomes != null) { // null if, for example, another gateway made the commit
            outcomes.forEach(limiter.registrations()::add);
        }
    }

    @Override
    public void recordIntent(List<CommandOutcome> outcomes) throws IOException {
        List<AuditEvent> events = new ArrayList<>();
        Map<NamespaceName, List<CommandOutcome>> withoutRecord = new HashMap<>();
        summarizeUnresolved();
        uncommitted.clear();
        for (CommandOutcome outcome : outcomes) {
            if (outcome.isAggregated() && !limiter.registrations().needsOwnRecord(outcome)) {
                withoutRecord
                        .computeIfAbsent(outcome.namespace(), _ -> new ArrayList<>())
                        .add(outcome);
            } else {
                addEvents(outcome, events);
            }
        }
        if (isInStoreTransaction) {
            staged = events;
        } else {
            List<Position> positions = trail.recordUnconfirmed(events);
            for (int i = 0; i < events.size(); i++) {
                long seq = positions.get(i).head().seq();
                uncommitted.merge(
                        events.get(i).chain(), new SeqRange(seq, seq), (range, _) -> new SeqRange(range.first, seq));
            }
        }
        summarized.putAll(withoutRecord);
    }

    /** Commits the embedded store's changes together with the records from the last {@link #recordIntent} call. */
    void commit(Work changes) throws IOException {
        List<AuditEvent> events = staged;
        staged = List.of();
        trail.commitWith(events, changes);
    }

    private void addEvents(CommandOutcome outcome, List<AuditEvent> events) {
        List<LogEntry> entries = outcome.entries();
        if (entries.isEmpty()) {
            events.add(event(clock.instant(), Kind.NAMESPACE_ERASED, outcome));
        }
        for (List<LogEntry> part : Lists.partition(entries, MAX_CHANGES_PER_RECORD)) {
            // Use the entry's time, which the other gateways of a gateway cluster show too.
            LogEntry first = part.getFirst();
            AuditEvent event = event(Objects.requireNonNullElseGet(first.time(), clock::instant), Kind.CHANGE, outcome)
                    .with("change_cause", first.cause().name().toLowerCase(Locale.ROOT))
                    .with("changes", part.stream().map(ChangeFields::of).toList());
            boolean isUpdate = entries.size() == 1
                    && first.isUpdate()
                    && CaRequestAudit.hashOfNewRequest(outcome).isEmpty();
            events.add(isUpdate ? event.asUpdate() : event);
        }
    }

    private static AuditEvent event(Instant time, Kind kind, CommandOutcome outcome) {
        AuditEvent event = AuditEvent.of(time, kind)
                .in(outcome.namespace())
                .by(outcome.identity())
                .with("method", outcome.name());
        outcome.rejection()
                .ifPresentOrElse(
                        message -> event.refused("REQUEST_REJECTED").with("message", message), event::accepted);
        Map<String, Object> request = new TreeMap<>(outcome.parameters());
        CaRequestAudit.hashOfNewRequest(outcome).ifPresent(hash -> request.put("ca_request", hash));
        return request.isEmpty() ? event : event.with("request", request);
    }

    @Override
    public void retract() {
        List<AuditEvent> events = new ArrayList<>();
        uncommitted.forEach((namespace, range) -> events.add(AuditEvent.of(clock.instant(), Kind.NOT_COMMITTED)
                .in(new NamespaceName(namespace))
                .with("first_seq", range.first)
                .with("last_seq", range.last)));
        if (!events.isEmpty()) {
            trail.retract(events);
        }
        staged = List.of();
        uncommitted.clear();
        summarized.clear();
    }

    /**
     * Logs the pending summaries of repeated node registrations. Call this method at shutdown, after the registry has
     * closed. If the outcome of the last commit is still unknown, its registrations are included, because that commit
     * may have taken effect.
     */
    void finishSummaries() {
        summarizeUnresolved();
        trail.enqueueGuaranteed(limiter.registrations().drain(true));
    }

    private void summarizeUnresolved() {
        summarized.values().forEach(outcomes -> outcomes.forEach(limiter.registrations()::add));
        summarized.clear();
    }

    @Override
    public void recordRefusal(CommandOutcome outcome) {
        if (limiter.tryAcquire(Kind.REFUSAL, outcome.namespace(), "REQUEST_REJECTED", REFUSAL_BUDGET)) {
            trail.enqueue(event(clock.instant(), Kind.REFUSAL, outcome));
        }
    }

    @Override
    public void probe() throws IOException {
        trail.probe();
    }
}
