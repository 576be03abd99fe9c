@import io.rollcall.server.admin.view.EventPage
@import io.rollcall.server.admin.view.FoldedEvents
@import io.rollcall.server.admin.web.Parameters
@import java.time.Instant
@param FoldedEvents events
@param Instant now
@if(events.coverage().stop() == EventPage.Stop.UNREADABLE)
<p class="muted">The audit log cannot be read.</p>
@elseif(events.rows().isEmpty())
<p class="muted">No recent changes or actions.</p>
@else
!{var epochs = events.byEpoch();}
@for(var rows : epochs)
@if(epochs.size() > 1)<h3 class="epoch">@template.part.epoch(row = rows.get(0))</h3>@endif
<ul class="event-list">
    @for(var row : rows)
    !{var event = row.newest();}
    !{var severity = event.details().severity();}
    <li data-severity="${severity.map(Parameters::enumValue).orElse(null)}">
        @if(event.source().isTimeKnown())@template.part.ago(time = event.time(), now = now)
        @else<span class="muted">earlier</span>@endif
        @if(severity.isPresent())@template.part.severity(severity = severity.get())
        @endif<a id="event-${event.id().toString()}"
            href="${event.path()}">${event.summary()}</a>@template.part.repeats(row = row)</li>
    @endfor
</ul>
@endfor
@endif
