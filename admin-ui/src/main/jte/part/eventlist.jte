@import io.rollcall.server.admin.view.FoldedEvents
@import java.time.Instant
@param FoldedEvents events
@param Instant now
@if(events.rows().isEmpty())
<p class="muted">No recent changes or actions.</p>
@else
<ul class="event-list">
    @for(var row : events.rows())
    !{var event = row.newest();}
    <li>@template.part.ago(time = event.time(), now = now) <a id="event-${event.id().toString()}" href="${event.path()}">${event.summary()}</a>@template.part.repeats(row = row)</li>
    @endfor
</ul>
@endif
