@import io.rollcall.text.Durations
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.IncidentReport
@import java.time.Duration
@import java.time.Instant
@param IncidentReport.Period period
@param Instant now
@param boolean namesCluster = false
!{var name = period.namespace().orElse("");}
!{var end = period.end().orElse(null);}
!{var id = "incident-" + name + "-" + period.health().label() + "-" + period.start().getEpochSecond();}
<li data-health="${period.health().label()}">
    <p>
        @if(namesCluster && !name.isEmpty())
            <a class="name" id="${id}-namespace"
                href="/namespaces/${name}">${name}</a>
        @endif
        <span class="health">${period.health().label()}</span>
        <span class="num">${end == null ? "since" : "from"} <time datetime="${period.start().toString()}"
                title="${Formats.timestamp(period.start())}">${Formats.clockTime(period.start(),
                    now)}</time>@if(end != null) to <time datetime="${end.toString()}"
                title="${Formats.timestamp(end)}">${Formats.clockTime(end, period.start())}</time>@endif:</span>
        ${period.summary()}
        @if(period.quotation().isPresent())
            @template.part.quotation(node = period.quotation().get().node(),
                    message = period.quotation().get().message())
        @endif
        @if(period.muteReason().isPresent())
            <span class="small planned">Began while muted:
                <bdi>${period.muteReason().get()}</bdi></span>
        @endif
    </p>
    <p class="small num nowrap">${end == null ? "ongoing"
                : Durations.describe(Duration.between(period.start(), end))}@if(!name.isEmpty()) <a id="${id}-events"
            href="/namespaces/${name}/events?from=${period.start().minusSeconds(60).toString()}&amp;to=${end == null
                ? "" : end.plusSeconds(60).toString()}">Events</a>@endif</p>
</li>
