package io.rollcall.server.admin.overview;

import io.rollcall.server.admin.incident.IncidentFacade;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.admin.web.chart.IncidentStrip;
import java.time.Instant;

/**
 * The model of the incident list on the overview page. The list covers the last day, and all namespaces that the user
 * may see. It omits ongoing incidents, because the page already lists their causes as issues.
 */
public record RecentIncidents(IncidentReport report, Instant now) {
    private static final int MAX_PERIODS = 30;

    static RecentIncidents of(IncidentFacade incidents, Instant now) {
        return new RecentIncidents(incidents.endedAfter(now.minus(IncidentStrip.LENGTH), MAX_PERIODS), now);
    }

    /** Returns whether recording began less than a day ago, in which case earlier incidents may be missing. */
    public boolean isIncomplete() {
        return report.recordedSince().isAfter(now.minus(IncidentStrip.LENGTH));
    }
}
