@import io.rollcall.server.admin.view.IncidentReport
@import java.time.Instant
@import java.util.List
@param List<IncidentReport.Period> periods
@param Instant now
@param boolean namesCluster = false
<ol class="incidents">
    @for(var period : periods)@template.part.incident(period = period, now = now, namesCluster = namesCluster)@endfor
</ol>
