package io.rollcall.server.tenant.incident;

import com.google.common.collect.Iterables;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.history.HistoryLog;
import io.rollcall.server.tenant.history.HistoryLogs;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A namespace's latest incidents, and the rules that turn observations of its health into incidents. The methods
 * perform no I/O and read no clock. During a single fault, the health often changes several times, so changes within a
 * minute are merged. For example:
 *
 * <ul>
 * <li>A cluster is down, healthy for 20 s, and then down for the same reason. This is one incident.
 * <li>A cluster is degraded for 15 s, down, degraded for 10 s, and then healthy. This is one incident, which is
 *     recorded as down.
 * <li>A cluster is degraded for an hour, down, and then degraded for another hour. These are three incidents.
 * </ul>
 *
 * <p>This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param incidents the incidents, oldest first. Only the last one can be ongoing
 * @param droppedUntil the end of the latest incident that was dropped from the log to make room, or null if none was
 */
public record IncidentLog(
        Ref namespace, List<Incident> incidents, @Nullable Instant droppedUntil) implements HistoryLog<IncidentLog> {
    private static final Duration FLAP = Duration.ofMinutes(1);

    public IncidentLog {
        incidents = List.copyOf(incidents);
    }

    /** @throws IOException if the store cannot be read */
    public static HistoryLogs<IncidentLog> loadAll(RecordStore store, Namespaces namespaces, GatewayBudget budget)
            throws IOException {
        return new HistoryLogs<>(
                store, RecordStore.Kind.INCIDENTS, IncidentLog.class, IncidentLog::empty, namespaces, budget);
    }

    static IncidentLog empty(Ref namespace) {
        return new IncidentLog(namespace, List.of(), null);
    }

    /**
     * Returns the log after the cluster was observed to be down or degraded.
     *
     * @param seen the observation, in the form of an ongoing incident that starts now
     */
    IncidentLog failing(Incident seen) {
        Instant now = seen.start();
        Incident ongoing = ongoing().orElse(null);
        if (ongoing == null) {
            return resumeOrAdd(seen);
        } else if (ongoing.down() == seen.down()) {
            boolean isCompleted = isBrief(ongoing.start(), now) && seen.cause().completes(ongoing.cause());
            Incident explained =
                    isCompleted || seen.cause().isLoopOf(ongoing.cause()) ? ongoing.with(seen.cause()) : ongoing;
            return withoutLast().plus(explained.including(seen));
        } else if (seen.down() && isBrief(ongoing.start(), now) && !hides(seen.cause(), ongoing.cause())) {
            return withoutLast().resumeOrAdd(seen.startingAt(ongoing.start()));
        }
        return withoutLast().plus(ongoing.endingAt(now)).plus(seen);
    }

    /** Returns the log after an observation without a fault. */
    IncidentLog recovered(Instant now) {
        Incident ongoing = ongoing().orElse(null);
        if (ongoing == null) {
            return this;
        }
        IncidentLog earlier = withoutLast();
        return earlier.last()
                .filter(outage -> outage.down() && ongoing.start().equals(outage.end()))
                .filter(_ -> isBrief(ongoing.start(), now))
                .map(outage -> earlier.withoutLast().plus(outage.endingAt(now)))
                .orElseGet(() -> earlier.plus(ongoing.endingAt(now)));
    }

    private IncidentLog resumeOrAdd(Incident seen) {
        return last().filter(last -> last.down() == seen.down())
                .filter(last -> isBrief(Objects.requireNonNull(last.end()), seen.start()))
                .filter(last -> seen.cause().mayRepeat(last.cause()))
                // If the last incident began while the cluster was muted, and the mute has ended since then, start a
                // new incident. Continuing the old one would make the new fault look like part of the planned work.
                .filter(last -> last.muteReason() == null || seen.muteReason() != null)
                .map(last -> withoutLast().plus(last.resumed().including(seen)))
                .orElseGet(() -> plus(seen));
    }

    /** Returns whether replacing the earlier cause would lose a node's own explanation of another fault. */
    private static boolean hides(Incident.Cause later, Incident.Cause earlier) {
        return earlier.quotation() != null && !later.mayRepeat(earlier);
    }

    private static boolean isBrief(Instant from, Instant until) {
        return Duration.between(from, until).abs().compareTo(FLAP) < 0;
    }

    Optional<Incident> ongoing() {
        return last().filter(Incident::isOngoing);
    }

    /** Returns the incident that precedes the one to which an observation of this health belongs. */
    Optional<Incident> before(Health health) {
        return ongoing().filter(ongoing -> ongoing.health() == health).isPresent()
                ? withoutLast().last()
                : last();
    }

    private Optional<Incident> last() {
        return Optional.ofNullable(Iterables.getLast(incidents, null));
    }

    private IncidentLog plus(Incident newest) {
        List<Incident> all = new ArrayList<>(incidents);
        all.add(newest);
        IncidentLog log = new IncidentLog(namespace, all, droppedUntil);
        return all.size() > MAX_ENTRIES ? log.withoutOldest() : log;
    }

    private IncidentLog withoutLast() {
        return new IncidentLog(namespace, incidents.subList(0, incidents.size() - 1), droppedUntil);
    }

    @Override
    public IncidentLog withoutOldest() {
        return new IncidentLog(
                namespace,
                incidents.subList(1, incidents.size()),
                incidents.getFirst().end());
    }

    @Override
    public int size() {
        return incidents.size();
    }
}
