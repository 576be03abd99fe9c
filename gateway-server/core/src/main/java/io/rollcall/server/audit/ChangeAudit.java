package io.rollcall.server.audit;

import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryListener;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the registry's changes in the audit log. The audit line for a change is written before the change is
 * committed. The store's commit then makes both the line and the change durable:
 *
 * <pre>
 *   success: decide the change ──▶ write its line ──▶ commit the change and the line ──▶ reply
 *   failure: decide the change ──▶ write its line ──▶ the commit fails ──▶ write a "not-committed" line
 * </pre>
 *
 * <p>A {@code not-committed} line identifies the earlier lines whose changes had no effect.
 *
 * <p>If the gateway crashes between the write and the commit, the log contains a change that never took effect. Readers
 * can recognize such a change by its revision. The next startup writes a {@code namespace-opened} line with the last
 * committed revision, and the uncommitted change has a higher one.
 *
 * <p>Changes are reported to this class on the registry's writer thread. The opening or closing of a namespace is
 * reported on the thread that opens or closes the namespace.
 */
final class ChangeAudit implements AuditSink, RegistryListener {
    private static final AuditRateLimiter.Budget REFUSAL_BUDGET = new AuditRateLimiter.Budget(10, 10);

    /**
     * The maximum number of changes in one log line. A command that makes more changes is split across several lines.
     */
    private static final int MAX_CHANGES_PER_LINE = 50;

    private final AuditTrail trail;
    private final AuditRateLimiter limiter;
    private final Clock clock;
    private Map<NamespaceName, LineRange> uncommitted = Map.of();
    /**
     * The repeated node registrations that are part of the current commit but have no log line of their own. If the
     * commit succeeds, they are passed to {@link RegistrationSummarizer}, which logs them later as a summary.
     */
    private final Map<NamespaceName, List<CommandOutcome>> summarized = new ConcurrentHashMap<>();
    /** The namespaces that have had a {@code summarizing} event since they were last opened. */
    private final Set<NamespaceName> summarizing = ConcurrentHashMap.newKeySet();
    /** The id of the registry, or an empty string if no other gateway can share the registry. */
    private volatile String sharedRegistry = "";

    ChangeAudit(AuditTrail trail, AuditRateLimiter limiter, Clock clock) {
        this.trail = trail;
        this.limiter = limiter;
        this.clock = clock;
    }

    /** The numbers of the first and last audit log lines written for one namespace in the current commit. */
    private record LineRange(long first, long last) {
        LineRange with(LineRange next) {
            return new LineRange(first, next.last);
        }
    }

    /** Starts to record the details that {@link CrossLogVerifier} needs. Call this method before any promotion. */
    void shareRegistry(String registryId) {
        sharedRegistry = registryId;
    }

    @Override
    public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
        summarizing.remove(namespace);
        // Use enqueueGuaranteed(). If many namespaces open at the same time, the ordinary queue could drop this event,
        // or write it after the namespace's first change.
        AuditEvent opened = AuditEvent.of(clock.instant(), Kind.NAMESPACE_OPENED)
                .in(namespace)
                .with("revision", state.revision())
                .with("epoch", state.bootstrap().epoch())
                .with("term", state.leader().term())
                .with("registry", sharedRegistry);
        trail.enqueueGuaranteed(List.of(ownership.number() == 0 ? opened : opened.with("claim", ownership.number())));
    }

    @Override
    public void demoted(NamespaceName namespace) {
        trail.enqueueGuaranteed(
                List.of(AuditEvent.of(clock.instant(), Kind.NAMESPACE_CLOSED).in(namespace)));
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        // recordIntent() already wrote the log lines. Now show the changes in the console, and pass the registrations
        // that were not logged individually to the summarizer.
        trail.recent().committed(namespace);
        List<CommandOutcome> outcomes = summarized.remove(namespace);
        if (outcomes != null) { // null if, for example, another gateway made the commit
            outcomes.forEach(limiter.registrations()::add);
        }
    }

    @Override
    public void recordIntent(List<CommandOutcome> outcomes) throws IOException {
        List<AuditEvent> events = new ArrayList<>();
        Map<NamespaceName, LineRange> byNamespace = new LinkedHashMap<>();
        Map<NamespaceName, List<CommandOutcome>> withoutLine = new HashMap<>();
        summarizeUnresolved();
        for (CommandOutcome outcome : outcomes) {
            if (outcome.isAggregated() && !limiter.registrations().needsOwnLine(outcome)) {
                announceSummaries(outcome.namespace());
                withoutLine
                        .computeIfAbsent(outcome.namespace(), first -> new ArrayList<>())
                        .add(outcome);
                continue;
            }
            int before = events.size();
            addLines(outcome, events);
            // Record which indexes of the events list belong to this namespace. After the events have been written, the
            // indexes are converted to log line numbers.
            byNamespace.merge(outcome.namespace(), new LineRange(before, events.size() - 1), LineRange::with);
        }
        long first = trail.recordWithCommit(events).seq() - events.size() + 1;
        byNamespace.replaceAll((namespace, lines) -> new LineRange(first + lines.first, first + lines.last));
        uncommitted = byNamespace;
        summarized.putAll(withoutLine);
    }

    /** Records, before the commit, that the namespace's revisions are no longer all recorded in advance. */
    private void announceSummaries(NamespaceName namespace) {
        if (!sharedRegistry.isEmpty() && summarizing.add(namespace)) {
            trail.enqueueGuaranteed(
                    List.of(AuditEvent.of(clock.instant(), Kind.SUMMARIZING).in(namespace)));
        }
    }

    private void addLines(CommandOutcome outcome, List<AuditEvent> events) {
        List<LogEntry> entries = outcome.entries();
        for (int from = 0; from < entries.size(); from += MAX_CHANGES_PER_LINE) {
            List<LogEntry> part = entries.subList(from, Math.min(entries.size(), from + MAX_CHANGES_PER_LINE));
            events.add(line(Kind.CHANGE, outcome)
                    .with("changes", part.stream().map(ChangeFields::of).toList()));
        }
    }

    private AuditEvent line(Kind kind, CommandOutcome outcome) {
        AuditEvent event = CallIdentityFields.add(
                        AuditEvent.of(clock.instant(), kind).in(outcome.namespace()), outcome.identity())
                .with("method", outcome.name());
        outcome.rejection()
                .ifPresentOrElse(
                        message -> event.refused("REQUEST_REJECTED").with("message", message), event::accepted);
        return outcome.parameters().isEmpty() ? event : event.with("request", new TreeMap<>(outcome.parameters()));
    }

    @Override
    public void retract() {
        trail.recent().retracted();
        List<AuditEvent> events = new ArrayList<>();
        uncommitted.forEach((namespace, lines) -> events.add(AuditEvent.of(clock.instant(), Kind.NOT_COMMITTED)
                .in(namespace)
                .with("first_line", lines.first)
                .with("last_line", lines.last)));
        uncommitted = Map.of();
        summarized.clear();
        trail.enqueueGuaranteed(events);
    }

    /**
     * Records the pending summaries at shutdown, after the registry has closed. They include the registrations of a
     * commit whose outcome is still unknown, because that commit may have taken effect.
     */
    void finishSummaries() {
        summarizeUnresolved();
        trail.enqueueGuaranteed(limiter.registrations().drainAll());
    }

    private void summarizeUnresolved() {
        summarized.values().forEach(outcomes -> outcomes.forEach(limiter.registrations()::add));
        summarized.clear();
    }

    @Override
    public void recordRefusal(CommandOutcome outcome) {
        if (limiter.tryAcquire(Kind.REFUSAL, outcome.namespace(), "REQUEST_REJECTED", REFUSAL_BUDGET)) {
            trail.enqueue(line(Kind.REFUSAL, outcome));
        }
    }

    @Override
    public void probe() throws IOException {
        trail.probe();
    }
}
