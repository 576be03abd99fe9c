package io.rollcall.server.admin.view;

import io.rollcall.server.registry.health.Health;
import io.rollcall.server.tenant.incident.Incident;
import io.rollcall.server.tenant.incident.ObservedTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The incidents of one or several namespaces, together with the times at which no gateway could record any (H5).
 *
 * @param periods the incidents and the gaps in recording. Ongoing ones come first, followed by the most recently ended.
 * @param hasOlder whether further periods match, which the limit has excluded
 * @param recordedSince the time at which recording began; earlier incidents are unknown
 */
public record IncidentReport(List<Period> periods, boolean hasOlder, Instant recordedSince) {
    private static final int LATEST = 10;

    public List<Period> latest() {
        return periods.subList(0, Math.min(periods.size(), LATEST));
    }

    /** Returns the periods that follow the {@link #latest} ones. */
    public List<Period> earlier() {
        return periods.subList(latest().size(), periods.size());
    }

    /**
     * An incident, or a gap in which no gateway could record incidents.
     *
     * @param namespace the incident's namespace, or empty for a gap, which applies to all namespaces
     * @param health down or degraded for an incident, and unknown for a gap
     * @param end the time at which the period ended, or empty if it is still ongoing
     * @param cause a machine-readable code for what caused the period, such as an issue's {@code cause}
     * @param muteReason the reason for the mute, if the cluster was muted when the period began
     */
    public record Period(
            Optional<String> namespace,
            Health health,
            Instant start,
            Optional<Instant> end,
            String cause,
            String summary,
            Optional<Incident.Quotation> quotation,
            Optional<String> muteReason) {

        public static Period of(String namespace, Incident incident) {
            return new Period(
                    Optional.of(namespace),
                    incident.health(),
                    incident.start(),
                    Optional.ofNullable(incident.end()),
                    incident.cause().code(),
                    incident.summary(),
                    Optional.ofNullable(incident.cause().quotation()),
                    Optional.ofNullable(incident.muteReason()));
        }

        public static Period of(ObservedTime.Gap gap) {
            return new Period(
                    Optional.empty(),
                    Health.UNKNOWN,
                    gap.from(),
                    Optional.ofNullable(gap.until()),
                    "not_observed",
                    "no gateway was running, or incidents could not be recorded",
                    Optional.empty(),
                    Optional.empty());
        }

        public boolean lastsBeyond(Instant time) {
            return end.orElse(Instant.MAX).isAfter(time);
        }
    }
}
