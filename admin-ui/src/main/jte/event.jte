@import io.rollcall.text.Durations
@import io.rollcall.server.admin.view.EventOrigin
@import io.rollcall.server.admin.event.EventModel
@import io.rollcall.server.admin.web.Formats
@param EventModel model
!{var event = model.event();}
<div class="page">
<div>
    <p class="small"><a href="/events">Events</a></p>
    <h1>Event</h1>
</div>
<section class="card" aria-label="Event">
    <p class="event-summary">${event.summary()}</p>
    <dl class="facts">
        <dt>Time</dt><dd><time datetime="${event.time().toString()}">${Formats.timestamp(event.time())}</time>,
            ${Durations.ago(event.time(), model.now())}</dd>
        @if(event.descriptions().size() > 1)
            <dt>Changes</dt><dd>@for(var description : event.descriptions())
                <p>${description}</p>@endfor</dd>
        @endif
        @if(event.line().isPresent())
            <dt>Audit record</dt><dd class="num">${Formats.number(event.line().getAsLong())}
            </dd>
        @endif
        <dt>Kind</dt><dd>${Formats.capitalized(event.kind().name())}</dd>
        @if(event.origin() == EventOrigin.LOCAL)<dt>Scope</dt><dd>Local: other gateways do not list this event</dd>
        @endif
        <dt>Namespace</dt><dd>@if(event.namespace().isEmpty())<span class="muted">none or
                unverified</span>@else@template.part.eventnamespace(event = event)@endif</dd>
        @if(!event.nodes().isEmpty() && !event.isOfDeletedNamespace())
        !{var linked = event.nodes().stream().limit(50).toList();}
        <dt>${linked.size() == 1 ? "Node" : "Nodes"}</dt><dd class="event-nodes">
            @for(int node : linked)<a href="/namespaces/${event.namespace()}/nodes/${node}">${node}</a>
            @endfor@if(linked.size() < event.nodes().size())<span>and
                ${Formats.number(event.nodes().size() - linked.size())} more</span>@endif</dd>
        @endif
        @if(!event.caller().isEmpty())
            <dt>${event.isCallerUnverified() ? "Claimed identity" : "Caller"}</dt>
            <dd><code>${event.caller()}</code></dd>
        @endif
        @if(!event.address().isEmpty())<dt>Address</dt><dd><code>${event.address()}</code></dd>@endif
        @if(!event.certificate().isEmpty())<dt>Certificate</dt><dd>serial <code>${event.certificate()}</code></dd>@endif
        @if(!event.method().isEmpty())<dt>Method</dt><dd>${event.method()}</dd>@endif
        @if(!event.reason().isEmpty())
            <dt>${event.isRefused() ? "Refusal reason" : "Reason"}</dt>
            <dd><a href="/events?reason=${event.reason()}"><code>${event.reason()}</code></a></dd>
        @endif
        @if(!event.message().isEmpty())<dt>Message</dt><dd>${event.message()}</dd>@endif
        @if(!event.remedy().isEmpty())<dt>Suggested fix</dt><dd>@template.part.advice(text = event.remedy())</dd>@endif
    </dl>
</section>
</div>
