@import io.rollcall.adminui.ConsoleReports.GatewayEvent
@import java.time.Instant
@param GatewayEvent event
@param Instant now
<div class="refused">
    <p><a href="${event.path()}"><code>${event.reason()}</code></a>@if(!event.method().isEmpty()) <span class="muted">for ${event.method()}</span>@endif, @template.part.ago(time = event.time(), now = now)@if(!event.address().isEmpty()) <span class="muted">from <span class="mono">${event.address()}</span></span>@endif</p>
    @if(!event.message().isEmpty())<p class="message">${event.message()}</p>@endif
    @if(!event.remedy().isEmpty())<p class="remedy"><strong>Suggested fix:</strong> ${event.remedy()}</p>@endif
</div>
