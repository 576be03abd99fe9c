@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.IncidentReport
@import java.time.Instant
@param IncidentReport report
@param Instant now
@param boolean namesCluster = false
!{var periods = report.periods();}
!{int shown = Math.min(periods.size(), 10);}
<ol class="incidents">
    @for(var period : periods.subList(0, shown))@template.part.incident(period = period, now = now, namesCluster = namesCluster)@endfor
</ol>
@if(periods.size() > shown)
<details class="earlier" id="earlier-incidents">
    <summary id="earlier-incidents-summary">${Formats.number(periods.size() - shown)} more that ended earlier</summary>
    <ol class="incidents">
        @for(var period : periods.subList(shown, periods.size()))@template.part.incident(period = period, now = now, namesCluster = namesCluster)@endfor
    </ol>
    @if(report.hasOlder())<p class="small">For more, open a namespace, or run <code>rollcall status --since 24h</code>.</p>@endif
</details>
@endif
