package io.rollcall.server.admin.overview;

import io.rollcall.server.admin.incident.IncidentFacade;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.admin.view.IncidentReport.Period;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;

/**
 * The model of the last day's incidents on the overview, for all namespaces that the user may see.
 *
 * @param report omits the ongoing incidents, because the page already lists their causes as issues
 */
public record RecentIncidents(IncidentReport report, IncidentFacade.Counts counts, Instant now) {
    private static final Duration DAY = Duration.ofHours(24);
    private static final int MAX_PERIODS = 30;

    static RecentIncidents of(IncidentFacade incidents, Instant now) {
        Instant from = now.minus(DAY);
        return new RecentIncidents(incidents.endedAfter(from, MAX_PERIODS), incidents.count(from), now);
    }

    /** Returns the line that stands for the folded list. */
    public String summary() {
        if (counts.ended() == 0) {
            return "No past incidents in the last 24 hours, but the recording had gaps.";
        }
        String latest = report.periods().stream()
                .filter(period -> period.namespace().isPresent())
                .findFirst()
                .map(this::describeLatest)
                .orElse("");
        return Formats.count(counts.ended(), "past incident", "past incidents") + " in the last 24 hours." + latest;
    }

    private String describeLatest(Period period) {
        return " The latest ended " + Durations.ago(period.end().orElseThrow(), now) + " in "
                + period.namespace().orElseThrow() + ".";
    }

    /** Returns whether recording began less than a day ago, in which case earlier incidents may be missing. */
    public boolean isIncomplete() {
        return report.recordedSince().isAfter(now.minus(DAY));
    }
}
