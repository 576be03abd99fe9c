@import io.rollcall.server.admin.web.chart.IncidentStrip
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.IncidentReport
@import java.time.Instant
@param String namespace
@param IncidentReport report
@param Instant now
!{var strip = IncidentStrip.of(report, now);}
<section class="card" aria-labelledby="h-incidents" data-testid="incidents">
    <div class="hour-head">
        <h2 id="h-incidents">Incidents</h2>
        <p class="small">The bar shows the last 24 hours, in ${Formats.ZONE.getId()}. Gray means that nothing was recorded.</p>
        <a class="button copy" id="incidents-json" href="/api/v1/namespaces/${namespace}/incidents">JSON</a>
    </div>
    <svg class="strip" aria-hidden="true">
        <rect class="unknown" width="100%" height="18"/>
        <rect class="quiet" x="${strip.recordedFrom()}%" width="100%" height="18"/>
        @for(var mark : strip.marks())<rect class="${mark.period().health().label()}" x="${mark.x()}%" width="${mark.width()}%" height="18"><title>${Formats.capitalized(mark.period().health().label())} from ${Formats.timestamp(mark.period().start())}: ${mark.period().summary()}</title></rect>@endfor
        @for(var tick : strip.ticks())<line x1="${strip.axis().percent(tick)}%" x2="${strip.axis().percent(tick)}%" y1="18" y2="22"/><text x="${strip.axis().percent(tick)}%" y="34">${Formats.timeOfDay(tick)}</text>@endfor
    </svg>
    @if(report.periods().isEmpty())
    <p class="muted">The cluster has not been down or degraded since ${Formats.timestamp(report.recordedSince())}.</p>
    @else
    @template.part.incidentlist(report = report, now = now)
    @endif
</section>
