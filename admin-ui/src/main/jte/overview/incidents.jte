@import io.rollcall.server.admin.overview.RecentIncidents
@import io.rollcall.server.admin.web.Formats
@param RecentIncidents model
@if(!model.report().periods().isEmpty())
<section class="card" aria-labelledby="h-incidents" data-testid="incidents">
    <div class="hour-head">
        <h2 id="h-incidents">Past incidents, last 24 hours</h2>
        <p class="small">Times are in ${Formats.ZONE.getId()}.@if(model.isIncomplete()) Nothing was recorded before ${Formats.clockTime(model.report().recordedSince(), model.now())}.@endif</p>
        <a class="button copy" id="incidents-json" href="/api/v1/incidents">JSON</a>
    </div>
    @template.part.incidentlist(report = model.report(), now = model.now(), namesCluster = true)
</section>
@endif
