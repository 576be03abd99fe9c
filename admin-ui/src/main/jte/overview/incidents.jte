@import io.rollcall.server.admin.overview.RecentIncidents
@import io.rollcall.server.admin.web.Formats
@param RecentIncidents model
!{var report = model.report();}
@if(!report.periods().isEmpty())
<details class="card past" id="past-incidents" data-testid="incidents">
    <summary id="past-incidents-summary">${model.summary()}</summary>
    <div class="card-head">
        <p class="small">
            Times are in ${Formats.ZONE.getId()}.
            @if(model.isIncomplete())
            Nothing was recorded before ${Formats.clockTime(report.recordedSince(), model.now())}.
            @endif
        </p>
        <a class="button copy" id="incidents-json" href="/api/v1/incidents">JSON</a>
    </div>
    @template.part.incidentlist(periods = report.periods(), now = model.now(), namesCluster = true)
    @if(report.hasOlder())
    <p class="small">For more, open a namespace, or run <code>rollcall status --since 24h</code>.</p>
    @endif
</details>
@endif
