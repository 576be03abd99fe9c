package io.rollcall.server.admin.incident;

import com.google.common.collect.Comparators;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.admin.view.IncidentReport.Period;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.incident.Incident;
import io.rollcall.server.tenant.incident.IncidentLog;
import io.rollcall.server.tenant.incident.Mute;
import io.rollcall.server.tenant.incident.Mutes;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The part of {@link AdminFacade} for the recorded incidents (H5), and for mutes. Queries never block. */
public final class IncidentFacade {
    private static final Comparator<Period> BY_END = Comparator.comparing(
                    (Period period) -> period.end().orElse(Instant.MAX))
            .thenComparing(Period::start);

    private final Backend backend;
    private final RoleBindings access;

    public IncidentFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /**
     * Returns the newest incidents of the user's namespaces, and the gaps in which no incidents could be recorded.
     * Those that ended before {@code from} are omitted.
     */
    public IncidentReport ofAll(Instant from, int limit) {
        return report(visibleLogs(), firstCreation(), period -> period.lastsBeyond(from), limit);
    }

    /** Like {@link #ofAll}, but omits the periods that are still ongoing. They do not count toward the limit. */
    public IncidentReport endedAfter(Instant from, int limit) {
        return report(
                visibleLogs(), firstCreation(), period -> period.end().isPresent() && period.lastsBeyond(from), limit);
    }

    /** Counts the incidents of the user's namespaces that have not ended before {@code from}. */
    public Counts count(Instant from) {
        int ongoing = 0;
        int ended = 0;
        for (Incident incident :
                visibleLogs().flatMap(log -> log.incidents().stream()).toList()) {
            Instant end = incident.end();
            ongoing += end == null ? 1 : 0;
            ended += end != null && end.isAfter(from) ? 1 : 0;
        }
        return new Counts(ongoing, ended);
    }

    public record Counts(int ongoing, int ended) {}

    private Stream<IncidentLog> visibleLogs() {
        return backend.registry().all().stream()
                .map(NamespaceRegistry::name)
                .filter(name -> access.canView(name.value()))
                .flatMap(name -> backend.tenants().incidents().of(name).stream());
    }

    /** Like {@link #ofAll}, for one namespace. Returns empty if the namespace does not exist. */
    public Optional<IncidentReport> of(String namespace, Instant from, int limit) {
        return access.visible(namespace)
                .filter(name -> backend.registry().find(name).isPresent())
                .flatMap(backend.tenants().incidents()::of)
                .map(log -> report(Stream.of(log), completeSince(log), period -> period.lastsBeyond(from), limit));
    }

    private Instant completeSince(IncidentLog log) {
        return Optional.ofNullable(log.droppedUntil()).orElseGet(() -> creation(log));
    }

    /** Returns when the oldest of the user's namespaces was created. An earlier gap has hidden none of their incidents. */
    private Instant firstCreation() {
        return visibleLogs().map(this::creation).min(Comparator.naturalOrder()).orElse(Instant.MIN);
    }

    private Instant creation(IncidentLog log) {
        return backend.tenants()
                .namespaces()
                .find(log.namespace().name())
                .flatMap(NamespaceRecord::creation)
                .orElse(Instant.MIN);
    }

    private IncidentReport report(
            Stream<IncidentLog> logs, Instant completeSince, Predicate<Period> filter, int limit) {
        Instant now = backend.clock().instant();
        Stream<Period> incidents = logs.flatMap(log -> log.incidents().stream()
                .map(incident -> Period.of(log.namespace().name(), incident)));
        Stream<Period> gaps = backend.tenants().observedTime().gaps(now).stream()
                .flatMap(gap -> gap.after(completeSince).stream())
                .map(Period::of);
        List<Period> newest =
                Stream.concat(incidents, gaps).filter(filter).collect(Comparators.greatest(limit + 1, BY_END));
        return new IncidentReport(
                newest.stream().limit(limit).toList(),
                newest.size() > limit,
                Comparators.max(completeSince, backend.tenants().observedTime().since(now)));
    }

    /** See {@link Mutes#start}. */
    public Mute mute(Actor actor, NamespaceRecord namespace, Duration duration, String reason)
            throws IOException, ChangeRefusedException {
        access.require(Role.OPERATOR, namespace.name());
        return backend.tenants().mutes().start(actor.administrator(), namespace, duration, reason);
    }

    /** See {@link Mutes#end}. */
    public void unmute(Actor actor, NamespaceRecord namespace) throws IOException, ChangeRefusedException {
        access.require(Role.OPERATOR, namespace.name());
        backend.tenants().mutes().end(actor.administrator(), namespace);
    }
}
