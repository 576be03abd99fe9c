package io.rollcall.server.tenant.run;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.registry.ExcuseEarlierRuns;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.tenant.history.HistoryLogs;
import io.rollcall.server.tenant.history.WriteQueue;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the runs of the namespaces that this gateway owns. The registry's writer thread derives the runs, and the
 * recorder's own thread stores them within the limits of a {@link WriteQueue}. That thread also lets a run that has
 * finished {@linkplain ExcuseEarlierRuns excuse the earlier ones}. Thread-safe.
 */
public final class RunRecorder implements RegistryListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RunRecorder.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final HistoryLogs<RunLog> logs;
    private final Clock clock;
    private final WriteQueue writes;
    private final SharedTimer thread = new SharedTimer("run-recorder");
    private final Map<NamespaceName, RunTracker> trackers = new ConcurrentHashMap<>();

    /** The runs that have changed since their namespace's log was last stored. */
    private final Map<NamespaceName, RunLog> unsaved = new ConcurrentHashMap<>();

    /** The command of each namespace's latest finished run, until it has excused the earlier ones. */
    private final Map<NamespaceName, ExcuseEarlierRuns> finished = new ConcurrentHashMap<>();

    /** Null until {@link #start}, because the registry needs its listeners before it exists. */
    private volatile @Nullable RegistryPart nodes;

    public RunRecorder(BasePart base, HistoryLogs<RunLog> logs) {
        this.logs = logs;
        this.clock = base.clock();
        this.writes = new WriteQueue("runs", base.ticker(), this::store);
        logs.onChange(base::changed);
    }

    /** Starts storing the runs. */
    public void start(RegistryPart registryPart) {
        nodes = registryPart;
        thread.repeat(() -> excuseEarlierRuns(registryPart.registry()), WriteQueue.TICK);
        thread.repeat(() -> write(writes::writeDue), WriteQueue.TICK);
    }

    /** Returns a namespace's runs, oldest first, including those that this gateway has not stored yet. Never blocks. */
    public List<Run> of(NamespaceName name) {
        RunLog changed = unsaved.get(name); // Read this first, because a write adds to the log before it removes this.
        return logs.of(name).map(stored -> merge(stored, changed).runs()).orElse(List.of());
    }

    /** Ignores changes that belong to a deleted namespace of the same name. */
    private static RunLog merge(RunLog runs, @Nullable RunLog changed) {
        return changed != null && changed.namespace().equals(runs.namespace()) ? runs.with(changed.runs()) : runs;
    }

    @Override
    public void promoted(NamespaceName name, NamespaceState state, Ownership ownership) {
        logs.of(name).map(RunLog::namespace).ifPresent(namespace -> {
            // The previous owner may have stopped in between. Only it knew when the run was launched.
            of(name).forEach(run -> noteIfFinished(name, run, Instant.MIN));
            Run latest = Iterables.getLast(of(name), null);
            trackers.put(
                    name,
                    new RunTracker(
                            state,
                            latest,
                            () -> unreachable(name),
                            (run, launch) -> record(name, namespace, run, launch)));
        });
    }

    private Stream<Session> unreachable(NamespaceName name) {
        return Stream.ofNullable(nodes).flatMap(part -> part.leases().unreachable(name));
    }

    private void record(NamespaceName name, Ref namespace, Run run, Instant launch) {
        unsaved.compute(
                name,
                (_, earlier) -> merge(new RunLog(namespace, List.of()), earlier).with(List.of(run)));
        noteIfFinished(name, run, launch);
    }

    /** A run in which no node became ready shows nothing about the earlier failures. */
    private void noteIfFinished(NamespaceName name, Run run, Instant launch) {
        if (run.outcome() == Run.Outcome.FINISHED && run.nodes() > 0) {
            finished.put(name, new ExcuseEarlierRuns(run.epoch(), run.name(), launch));
        }
    }

    /** Keeps a namespace until the check finds nothing left to change, so that a failed commit is repeated. */
    private void excuseEarlierRuns(Registry registry) {
        finished.forEach((name, command) -> registry.find(name)
                .filter(namespace -> command.changes(namespace.state()))
                .ifPresentOrElse(namespace -> submit(namespace, command), () -> finished.remove(name, command)));
    }

    private static void submit(NamespaceRegistry namespace, ExcuseEarlierRuns command) {
        namespace.submit(command).whenComplete((_, failure) -> {
            if (failure != null) { // A failing store has its own alarm.
                log.debug("{}: cannot excuse the earlier runs; the next check retries", namespace.name(), failure);
            }
        });
    }

    @Override
    public void demoted(NamespaceName name) {
        trackers.remove(name);
        finished.remove(name);
    }

    @Override
    public void committed(NamespaceName name, NamespaceState after, List<LogEntry> entries) {
        RunTracker tracker = trackers.get(name);
        if (tracker != null) {
            tracker.committed(after, entries, clock.instant().truncatedTo(ChronoUnit.MILLIS));
        }
    }

    /** Stores the changed runs without waiting for the limits. The result completes when the writes have ended. */
    public CompletableFuture<Void> flush() {
        return CompletableFuture.runAsync(() -> write(writes::flush), thread);
    }

    private void write(Runnable step) {
        unsaved.keySet().forEach(writes::add);
        step.run();
    }

    private void store(NamespaceName name) throws IOException {
        RunLog changed = unsaved.get(name);
        RunLog stored = logs.of(name).orElse(null);
        if (stored != null && !merge(stored, changed).equals(stored)) {
            logs.replace(stored, merge(stored, changed));
        }
        unsaved.remove(name, changed);
    }

    /** Stores the remaining runs. Does not interrupt the thread, because that would make a running disk flush fail. */
    @Override
    public void close() {
        thread.execute(() -> write(writes::flush));
        thread.shutdown();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(thread, CLOSE_TIMEOUT)) {
            log.info("Closing the store before the latest runs are stored");
        }
    }
}
