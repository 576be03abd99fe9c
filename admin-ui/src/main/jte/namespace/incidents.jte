@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.IncidentReport
@import java.time.Instant
@param String namespace
@param IncidentReport report
@param Instant now
<section class="card" aria-labelledby="h-incidents" data-testid="incidents">
    <div class="card-head">
        <h2 id="h-incidents">Incidents</h2>
        <p class="small">Times are in ${Formats.ZONE.getId()}.</p>
        <a class="button copy" id="incidents-json" href="/api/v1/namespaces/${namespace}/incidents">JSON</a>
    </div>
    @if(report.periods().isEmpty())
    <p class="muted">The cluster has not been down or degraded since ${Formats.timestamp(report.recordedSince())}.</p>
    @else
    @template.part.incidentlist(periods = report.latest(), now = now)
    @endif
    @if(!report.earlier().isEmpty())
    <details class="earlier" id="earlier-incidents">
        <summary id="earlier-incidents-summary">${report.earlier().size()} more that ended earlier</summary>
        @template.part.incidentlist(periods = report.earlier(), now = now)
    </details>
    @endif
</section>
