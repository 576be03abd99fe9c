@import io.rollcall.server.admin.event.EventsModel
@import io.rollcall.server.admin.view.EventKind
@import io.rollcall.server.admin.view.EventOrigin
@import io.rollcall.server.admin.view.FoldedEvents
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.web.Parameters
@param FoldedEvents.Row row
@param boolean isTab
!{var event = row.newest();}
!{var request = event.request();}
!{var failure = event.failure();}
!{var severity = event.details().severity();}
<tr data-event="${event.id().toString()}" data-kind="${Parameters.enumValue(event.kind())}"
    data-severity="${severity.map(Parameters::enumValue).orElse(null)}">
<td data-label="Time (${Formats.ZONE.getId()})" class="num nowrap">
    @if(!event.source().isTimeKnown())<span class="muted">before</span>@endif
    <a id="event-${event.id().toString()}" href="${event.path()}"><time datetime="${event.time().toString()}"
            title="${Formats.timestamp(event.time())}">${Formats.dayAndTime(event.time())}</time></a></td>
<th scope="row">
    @if(severity.isPresent())@template.part.severity(severity = severity.get())@endif
    ${event.summary()}@if(event.source().origin() == EventOrigin.LOCAL)<%--
    --%> <span class="tag" title="Other gateways do not list this event">local</span>
    @endif
    @if(!failure.reason().isEmpty())
        <span class="detail">@if(request.actionId().isEmpty())<code>${failure.reason()}</code>
            @endif${event.details().message()}</span>
        @if(!failure.remedy().isEmpty())
            <span class="detail remedy">@template.part.advice(text = failure.remedy())</span>
        @endif
    @endif
    @template.part.repeats(row = row)
</th>
@if(!isTab)<td data-label="Namespace">@if(event.namespace().isEmpty())<span
        class="muted">none</span>@else@template.part.eventnamespace(event = event)@endif</td>@endif
<td data-label="Caller" class="wrap">
    @if(event.source().origin() == EventOrigin.REPLICATED && event.kind() == EventKind.CHANGE)
        <span class="muted">not recorded here</span>
    @elseif(request.caller().isEmpty())
        <span class="muted">${request.address().isEmpty() ? "gateway" : "unknown"}</span>
    @else
        @if(event.isCallerUnverified())<span class="muted">claims to be</span>@endif
        <span class="mono">${EventsModel.caller(event)}</span>
    @endif
</td>
<td data-label="Address" class="mono wrap">${request.host()}</td>
</tr>
