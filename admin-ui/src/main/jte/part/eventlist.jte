@import io.rollcall.server.admin.view.GatewayEvent
@import java.time.Instant
@import java.util.List
@param List<GatewayEvent> events
@param Instant now
<ul class="event-list">
    @for(var event : events)
    <li>@template.part.ago(time = event.time(), now = now) <a id="event-${event.id().toString()}" href="${event.path()}">${event.summary()}</a></li>
    @endfor
</ul>
