@import io.rollcall.server.admin.view.EventKind
@import io.rollcall.server.admin.view.EventOrigin
@import io.rollcall.server.admin.view.EventPeriod
@import io.rollcall.server.admin.event.EventsModel
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.web.Parameters
@param EventsModel model
!{var query = model.query();}
!{var rows = model.page().rows();}
!{var period = query.period();}
!{var zone = Formats.ZONE.getId();}
!{var path = model.isTab() ? "/namespaces/" + query.namespace().get() + "/events" : "/events";}
<div class="page">
@if(!model.isTab())<h1>Events</h1>@endif
<section class="card" aria-label="Events">
    <div class="tools event-tools">
        <form class="filter" method="get" data-filter>
            <input type="search" id="events-text" name="text" value="${query.text()}" maxlength="200"
                placeholder="Search events" aria-label="Search by description, caller, address, serial or message"
                data-preserve>
            <select id="events-kind" name="kind" aria-label="Kind" data-preserve>
                @for(var kind : EventsModel.kinds())
                <option value="${kind}" selected="${kind.equals(model.kind())}">${EventsModel.label(kind)}</option>
                @endfor
            </select>
            @if(!model.isTab())
                <input class="capability" type="search" id="events-namespace" name="namespace"
                    value="${query.namespace().orElse("")}" maxlength="63" placeholder="Namespace"
                    aria-label="Namespace (enter gateway for events without one)" data-preserve>
            @endif
            <div class="period">
                <label><span>From (${zone})</span> <input type="datetime-local" id="events-from" name="from"
                        value="${period.from().map(Formats::fieldValue).orElse("")}" step="1" max="9999-12-31T23:59:59"
                        data-preserve></label>
                <label><span>To (${zone})</span> <input type="datetime-local" id="events-to" name="to"
                        value="${period.to().map(Formats::fieldValue).orElse("")}" step="1" max="9999-12-31T23:59:59"
                        data-preserve></label>
                @if(!period.equals(EventPeriod.ALWAYS))
                    <a class="button" id="any-time"
                        href="${path}${model.anyTimeQueryString()}">Clear times</a>
                @endif
            </div>
            @if(query.node().isPresent())<input type="hidden" name="node" value="${query.node().getAsInt()}">@endif
            @if(!query.reason().isEmpty())<input type="hidden" name="reason" value="${query.reason()}">@endif
            <noscript><button class="button" type="submit">Filter</button></noscript>
        </form>
        @if(query.node().isPresent() || !query.reason().isEmpty())<a class="button copy"
            href="${path}">@if(query.node().isPresent())node ${query.node().getAsInt()}@else${query.reason()}@endif
            <span aria-hidden="true">×</span><span class="sr">: clear filter</span></a>@endif
        <a class="button copy" id="export" href="${model.exportPath()}" download="events.json">Export</a>
    </div>
    @if(period.isReversed())
        <p class="refusal" role="alert">The period ends before it starts. Correct one of its times.</p>
    @elseif(rows.isEmpty())
        <p class="muted">No events match this filter.@if(!query.kinds().equals(EventKind.ALL))
            <a id="all-kinds" href="${path}${model.allKindsQueryString()}">Search all kinds</a>, including connections,
            sign-ins and refusals.@endif</p>
    @else
    <table class="table stack events">
        <thead><tr><th scope="col">Time (${zone})</th><th scope="col">Event</th>@if(!model.isTab())
                <th scope="col">Namespace</th>@endif<th scope="col">Caller</th><th scope="col">Address</th></tr></thead>
        @for(var group : model.groups())
        <tbody>
        @if(model.isTab() && rows.get(0).epoch().isPresent())
            <tr class="epoch"><th scope="rowgroup" colspan="4">@template.part.epoch(row = group.get(0))</th></tr>
        @endif
        @for(var row : group)
            !{var event = row.newest();}
            <tr data-event="${event.id().toString()}" data-kind="${Parameters.enumValue(event.kind())}"
                data-severity="${event.severity().map(Parameters::enumValue).orElse(null)}">
<td data-label="Time (${zone})" class="num nowrap">
    <a id="event-${event.id().toString()}" href="${event.path()}"><time datetime="${event.time().toString()}"
            title="${Formats.timestamp(event.time())}">${Formats.dayAndTime(event.time())}</time></a></td>
<th scope="row">
    @if(event.severity().isPresent())@template.part.severity(severity = event.severity().get())@endif
    ${event.summary()}
    @if(event.origin() == EventOrigin.LOCAL)
        <span class="tag" title="Other gateways do not list this event">local</span>
    @endif
    @if(!event.reason().isEmpty())
        <span class="detail">@if(event.actionId().isEmpty())<code>${event.reason()}</code>
            @endif${event.message()}</span>
        @if(!event.remedy().isEmpty())
            <span class="detail remedy">@template.part.advice(text = event.remedy())</span>
        @endif
    @endif
    @template.part.repeats(row = row)
</th>
@if(!model.isTab())<td data-label="Namespace">@if(event.namespace().isEmpty())<span
        class="muted">none</span>@else@template.part.eventnamespace(event = event)@endif</td>@endif
<td data-label="Caller" class="wrap">
    @if(event.origin() == EventOrigin.REPLICATED && event.kind() == EventKind.CHANGE)
        <span class="muted">not recorded here</span>
    @elseif(event.caller().isEmpty())
        <span class="muted">${event.address().isEmpty() ? "gateway" : "unknown"}</span>
    @else
        @if(event.isCallerUnverified())<span class="muted">claims to be</span>@endif
        <span class="mono">${EventsModel.caller(event)}</span>
    @endif
</td>
<td data-label="Address" class="mono wrap">${event.host()}</td>
            </tr>
        @endfor
        </tbody>
        @endfor
    </table>
    @if(!model.isNewest() || model.page().next().isPresent())
    <nav class="pager" aria-label="Pagination">
        @if(!model.isNewest())<a class="button" href="${path}${model.newestQueryString()}">Newest</a>@endif
        @if(model.page().next().isPresent())
            <a class="button" id="older" rel="next"
                href="${path}${model.olderQueryString()}">Older</a>
        @endif
    </nav>
    @endif
    @endif
    @if(model.hasClusterEvents())
    <p class="small">Only this gateway lists the events that are marked <span class="tag">local</span>. Every gateway
        lists a namespace's recent changes, but only the gateway that made a change records its caller.</p>@endif
    @if(model.cutOff().isPresent())<p class="small">This list goes back to ${Formats.timestamp(model.cutOff().get())}.
        To search the whole audit log, run <code class="command">rollcall-gateway audit export ${model.dataDir()}</code>
        on the gateway's host.</p>@endif
    @if(model.auditHead().isPresent())
    !{String verify = "rollcall-gateway audit verify " + model.dataDir() + " --head " + model.auditHead().get();}
    <p class="small" data-testid="chain">To check the audit log for edits, copy the command and run it on the gateway's
        host. It includes the hash of the log's latest checkpoint, which is written every five minutes.
        Save the command on another machine, and you can run it later to check that the log has not been truncated.
        <button class="button copy" type="button" data-copy="${verify}">Copy command</button></p>
    @endif
</section>
</div>
