package io.rollcall.server.tenant.run;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.history.HistoryLog;
import io.rollcall.server.tenant.history.HistoryLogs;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A namespace's latest runs. This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param runs one run for each epoch, oldest first. Only the last one can be running
 */
public record RunLog(Ref namespace, List<Run> runs) implements HistoryLog<RunLog> {

    public RunLog {
        runs = List.copyOf(runs);
    }

    /** @throws IOException if the store cannot be read */
    public static HistoryLogs<RunLog> loadAll(RecordStore store, Namespaces namespaces, GatewayBudget budget)
            throws IOException {
        return new HistoryLogs<>(
                store, RecordStore.Kind.RUNS, RunLog.class, ref -> new RunLog(ref, List.of()), namespaces, budget);
    }

    /** Returns a copy that also has the given runs, each merged with any run of the same epoch. */
    RunLog with(List<Run> changed) {
        NavigableMap<Long, Run> byEpoch = new TreeMap<>();
        Stream.concat(runs.stream(), changed.stream()).forEach(run -> byEpoch.merge(run.epoch(), run, Run::mergedWith));
        return new RunLog(
                namespace,
                byEpoch.values().stream()
                        .skip(Math.max(0, byEpoch.size() - MAX_ENTRIES))
                        .map(run -> run.epoch() == byEpoch.lastKey() ? run : run.asOver())
                        .toList());
    }

    @Override
    public int size() {
        return runs.size();
    }

    @Override
    public RunLog withoutOldest() {
        return new RunLog(namespace, runs.subList(1, runs.size()));
    }
}
