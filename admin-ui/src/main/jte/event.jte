@import io.rollcall.text.Durations
@import io.rollcall.server.admin.view.EventOrigin
@import io.rollcall.server.admin.event.EventModel
@import io.rollcall.server.admin.web.Formats
@param EventModel model
!{var event = model.event();}
!{var details = event.details();}
!{var request = event.request();}
!{var failure = event.failure();}
<div class="page">
<div>
    <p class="small"><a href="/events">Events</a></p>
    <h1>Event</h1>
</div>
<section class="card" aria-label="Event">
    <p class="event-summary">${event.summary()}</p>
    <dl class="facts">
        <dt>Time</dt><dd>@if(!event.source().isTimeKnown())unknown, but before @endif
            <time datetime="${event.time().toString()}">${Formats.timestamp(event.time())}</time>,
            ${Durations.ago(event.time(), model.now())}</dd>
        @if(details.descriptions().size() > 1)
            <dt>Changes</dt><dd>@for(var description : details.descriptions())
                <p>${description}</p>@endfor</dd>
        @endif
        @if(event.source().line().isPresent())
            <dt>Audit record</dt><dd class="num">${Formats.number(event.source().line().getAsLong())}
            </dd>
        @endif
        <dt>Kind</dt><dd>${Formats.capitalized(event.kind().name())}</dd>
        @if(event.source().origin() == EventOrigin.LOCAL)
            <dt>Scope</dt><dd>Local: other gateways do not list this event</dd>
        @endif
        <dt>Namespace</dt><dd>@if(event.namespace().isEmpty())<span class="muted">none or
                unverified</span>@else@template.part.eventnamespace(event = event)@endif</dd>
        @if(!details.nodes().isEmpty() && !event.source().isOfDeletedNamespace())
        !{var linked = details.nodes().stream().limit(50).toList();}
        <dt>${linked.size() == 1 ? "Node" : "Nodes"}</dt><dd class="event-nodes">
            @for(int node : linked)<a href="/namespaces/${event.namespace()}/nodes/${node}">${node}</a>
            @endfor@if(linked.size() < details.nodes().size())<span>and
                ${Formats.number(details.nodes().size() - linked.size())} more</span>@endif</dd>
        @endif
        @if(!request.caller().isEmpty())
            <dt>${event.isCallerUnverified() ? "Claimed identity" : "Caller"}</dt>
            <dd><code>${request.caller()}</code></dd>
        @endif
        @if(!request.address().isEmpty())<dt>Address</dt><dd><code>${request.address()}</code></dd>@endif
        @if(!request.certificate().isEmpty())
            <dt>Certificate</dt><dd>serial <code>${request.certificate()}</code></dd>
        @endif
        @if(!request.method().isEmpty())<dt>Method</dt><dd>${request.method()}</dd>@endif
        @if(!failure.reason().isEmpty())
            <dt>${event.isRefused() ? "Refusal reason" : "Reason"}</dt>
            <dd><a href="/events?reason=${failure.reason()}"><code>${failure.reason()}</code></a></dd>
        @endif
        @if(!details.message().isEmpty())<dt>Message</dt><dd>${details.message()}</dd>@endif
        @if(!failure.remedy().isEmpty())
            <dt>Suggested fix</dt><dd>@template.part.advice(text = failure.remedy())</dd>
        @endif
    </dl>
</section>
</div>
