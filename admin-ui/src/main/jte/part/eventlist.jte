@import io.rollcall.server.admin.view.FoldedEvents
@import io.rollcall.server.admin.web.Parameters
@import java.time.Instant
@param FoldedEvents events
@param Instant now
@if(events.rows().isEmpty())
<p class="muted">No recent changes or actions.</p>
@else
!{var epochs = events.byEpoch();}
@for(var rows : epochs)
@if(epochs.size() > 1)<h3 class="epoch">@template.part.epoch(row = rows.get(0))</h3>@endif
<ul class="event-list">
    @for(var row : rows)
    !{var event = row.newest();}
    <li data-severity="${event.severity().map(Parameters::enumValue).orElse(null)}">
        @template.part.ago(time = event.time(), now = now)
        @if(event.severity().isPresent())@template.part.severity(severity = event.severity().get())
        @endif<a id="event-${event.id().toString()}"
            href="${event.path()}">${event.summary()}</a>@template.part.repeats(row = row)</li>
    @endfor
</ul>
@endfor
@endif
