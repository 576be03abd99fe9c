package io.rollcall.server.tenant.deletion;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Iterables;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.Draft;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.FailureCause;
import io.rollcall.server.tenant.deletion.IdleRule.Elapsed;
import io.rollcall.server.tenant.deletion.IdleRule.Observation;
import io.rollcall.server.tenant.deletion.IdleRule.Verdict;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the throwaway namespaces that this gateway owns once the {@link IdleRule} finds them idle. A node may
 * register or enroll just as the deletion begins. One transaction cannot both rule that out and delete the namespace,
 * because the registry and the namespace's record are written separately. A deletion therefore takes three steps (E7):
 *
 * <ol>
 * <li>The owner marks the namespace's record as closing. A gateway that has received this mark refuses registrations
 *     and enrollments.
 * <li>Once all gateways have the mark, the owner waits for the changes in progress, and checks again whether the
 *     namespace is idle.
 * <li>If the namespace is still idle, the owner deletes the marked record. Otherwise, it removes the mark.
 * </ol>
 *
 * <p>Another gateway may become the owner during these steps. Its idle timers start from zero, because they are kept
 * only in memory. The new owner thus finds that the marked namespace has not been idle for long enough, and removes the
 * mark before it admits a node. If the previous owner then still tries to delete the namespace, its write fails,
 * because the record has changed.
 *
 * <p>Only the thread of the {@link DeletionService} may use this class.
 */
final class IdleCollector {
    private static final Logger log = LoggerFactory.getLogger(IdleCollector.class);

    /**
     * The maximum number of idle namespaces that one sweep handles. Deletions that users have requested run on the same
     * thread, and must not wait long for it (I4).
     */
    private static final int MAX_STEPS_PER_SWEEP = 32;

    /**
     * How long a namespace's owner waits for all other gateways to acknowledge that the namespace is marked as closing.
     * If they have not done so by then, the owner abandons the deletion. The wait is limited because a namespace
     * refuses nodes while it is marked.
     */
    private static final Duration MAX_CLOSING_TIME = Duration.ofSeconds(30);

    /**
     * The user name under which all deletions of idle namespaces are recorded. For each namespace name, the gateway
     * remembers the latest deletion by each user, for at most ten users. Automatic deletions share one user name so
     * that they take only one of these ten entries, and do not displace the deletions by real users.
     */
    private static final String DELETED_BY = "the gateway (idle)";

    private static final long WAIT_SECONDS = 10;

    private final EnrollmentState enrollment;
    private final Registry registry;
    private final NamespaceDeleter deleter;
    private final Audit audit;
    private final Predicate<String> isAcknowledged;
    private final Clock clock;
    private final Ticker ticker;

    /** The idle timer of each throwaway namespace that this gateway owns, by the namespace's ID. */
    private final Map<String, Timer> timers = new HashMap<>();

    /** @param observedAt the monotonic time of the last observation, in nanoseconds */
    private record Timer(Observation last, long observedAt, Elapsed elapsed) {}

    /**
     * @param isAcknowledged takes an ID from {@link #marks}, and returns whether all other gateways have seen that the
     *     namespace is closing
     */
    IdleCollector(
            BasePart base,
            EnrollmentState enrollment,
            Registry registry,
            NamespaceDeleter deleter,
            Audit audit,
            Predicate<String> isAcknowledged) {
        this.enrollment = enrollment;
        this.registry = registry;
        this.deleter = deleter;
        this.audit = audit;
        this.isAcknowledged = isAcknowledged;
        clock = base.clock();
        ticker = base.ticker();
        // Refuse registrations while a namespace is marked as closing, and also if the namespace has no stored record.
        // The mark is part of that record, and a deletion removes the record shortly before the registry stops serving
        // the namespace. Without the second check, a node could register in that interval.
        registry.refuseRegistrations(name -> enrollment
                .namespaces()
                .records()
                .find(name.value())
                .map(record -> markOf(record).isPresent())
                .orElse(true));
    }

    /**
     * Returns an ID for each namespace that this gateway knows to be marked as closing. The ID also includes the time
     * of the mark, so that it differs for each attempt to delete the namespace.
     */
    Set<String> marks() {
        return enrollment.namespaces().records().throwaways().stream()
                .flatMap(record -> markOf(record).stream())
                .collect(Collectors.toSet());
    }

    private static Optional<String> markOf(NamespaceRecord record) {
        return Optional.ofNullable(record.managed())
                .flatMap(ManagedNamespace::closingSince)
                .map(since -> record.id() + "/" + since.toEpochMilli());
    }

    /**
     * Updates the idle timer of each throwaway namespace that this gateway owns, and starts or continues the deletion
     * of those that have been idle for long enough. Blocks while it writes to the store.
     */
    void sweep() throws InterruptedException {
        Set<String> owned = new HashSet<>();
        List<NamespaceRecord> due = new ArrayList<>();
        for (NamespaceRecord record : enrollment.namespaces().records().throwaways()) {
            ownedRegistry(record).ifPresent(nodes -> {
                owned.add(record.id());
                Verdict verdict = observe(record, nodes);
                if (verdict != Verdict.UNKNOWN && markOf(record).isPresent()) {
                    // A namespace that is marked as closing refuses nodes until it is deleted or reopened, so handle it
                    // first.
                    due.addFirst(record);
                } else if (verdict == Verdict.DELETE) {
                    due.add(record);
                }
            });
        }
        timers.keySet().retainAll(owned);
        for (NamespaceRecord record : Iterables.limit(due, MAX_STEPS_PER_SWEEP)) {
            try {
                deleteOrReopen(markOf(record).isPresent() ? record : mark(record, clock.instant()));
            } catch (IOException | ExecutionException | TimeoutException e) {
                timers.remove(record.id());
                log.atWarn()
                        .addKeyValue("namespace", record.name())
                        .log(
                                "cannot delete the idle namespace {}; its timer restarts: {}",
                                record.name(),
                                e.toString());
                return; // The other steps would probably wait for the same store.
            }
        }
    }

    private Optional<NamespaceRegistry> ownedRegistry(NamespaceRecord record) {
        return registry.find(new NamespaceName(record.name())).filter(NamespaceRegistry::isOwner);
    }

    private Verdict observe(NamespaceRecord record, NamespaceRegistry nodes) {
        ManagedNamespace namespace = Objects.requireNonNull(record.managed());
        Observation seen = Observation.of(ClusterHealth.of(registry, nodes), namespace, enrollment, clock.instant());
        long now = ticker.read();
        Timer before = timers.get(record.id());
        Elapsed elapsed = before == null
                ? Elapsed.ZERO
                : before.elapsed().advance(before.last(), seen, Duration.ofNanos(now - before.observedAt()));
        timers.put(record.id(), new Timer(seen, now, elapsed));
        return IdleRule.decide(seen, elapsed, namespace.idleTime().orElseThrow());
    }

    /** Marks the namespace as closing since the given time, or removes the mark if the time is null. */
    private NamespaceRecord mark(NamespaceRecord record, @Nullable Instant since) throws IOException {
        NamespaceRecord next =
                record.with(Objects.requireNonNull(record.managed()).withClosingSince(since));
        enrollment.namespaces().records().put(record, next, Map.of(), List.of());
        return next;
    }

    private void deleteOrReopen(NamespaceRecord marked)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        ManagedNamespace namespace = Objects.requireNonNull(marked.managed());
        NamespaceRegistry nodes = ownedRegistry(marked).orElse(null);
        if (nodes == null) {
            return;
        }
        boolean isClosed = isAcknowledged.test(markOf(marked).orElseThrow());
        if (isClosed) {
            awaitChangesInProgress(nodes);
        }
        Duration closingFor = Duration.between(namespace.closingSince().orElseThrow(), clock.instant());
        if (observe(marked, nodes) != Verdict.DELETE) {
            mark(marked, null);
        } else if (isClosed) {
            delete(marked, namespace.idleTime().orElseThrow());
        } else if (closingFor.abs().compareTo(MAX_CLOSING_TIME) > 0) {
            throw new TimeoutException("another gateway has not acknowledged that the namespace is closing");
        }
    }

    /**
     * A command that changes nothing. Its reply shows that all earlier commands have been applied, and that this gateway
     * still owns the namespace.
     */
    private record Barrier() implements Command<NamespaceState> {
        @Override
        public ChangeCause cause() {
            return ChangeCause.UNKNOWN;
        }

        @Override
        public NamespaceState decide(Draft draft) {
            return draft.state();
        }
    }

    private void awaitChangesInProgress(NamespaceRegistry nodes)
            throws ExecutionException, TimeoutException, InterruptedException {
        nodes.submit(new Barrier()).get(WAIT_SECONDS, TimeUnit.SECONDS);
        if (!registry.freshness().catchUp().get(WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new TimeoutException("this gateway may have missed an enrollment or a renewal");
        }
    }

    private void delete(NamespaceRecord marked, Duration idleTime) throws IOException {
        String cause = "idle for " + Durations.format(idleTime);
        Supplier<AuditEvent> event = () -> AuditEvent.of(clock.instant(), AuditEvent.Kind.NAMESPACE_IDLE)
                .in(new NamespaceName(marked.name()))
                .with("message", cause);
        audit.trail().record(event.get().accepted());
        try {
            deleter.startIfUnchanged(DELETED_BY, marked);
        } catch (IOException e) {
            audit.trail().enqueue(event.get().failed(FailureCause.of(e)));
            throw e;
        }
    }
}
