@import io.rollcall.server.admin.view.EventPage.Stop
@import io.rollcall.server.admin.event.EventsModel
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.base.logging.GatewayLog
@param EventsModel model
!{var filter = model.query().filter();}
!{var rows = model.page().rows();}
!{var coverage = model.page().coverage();}
!{var path = model.isTab() ? "/namespaces/" + filter.namespace().get() + "/events" : "/events";}
<div class="page">
@if(!model.isTab())<h1>Events</h1>@endif
<section class="card" aria-label="Events">
    @template.part.eventfilter(model = model, path = path)
    @if(!rows.isEmpty() || coverage.stop() == Stop.SCAN_LIMIT)
    <table class="table stack events" id="event-rows" hidden="${rows.isEmpty()}">
        <thead><tr><th scope="col">Time (${Formats.ZONE.getId()})</th><th scope="col">Event</th>@if(!model.isTab())
                <th scope="col">Namespace</th>@endif<th scope="col">Caller</th><th scope="col">Address</th></tr></thead>
        @for(var group : model.groups())
        <tbody data-epoch="${group.getFirst().epoch().map(epoch -> Long.toString(epoch.number())).orElse(null)}">
        @if(model.isTab() && rows.getFirst().epoch().isPresent())
            <tr class="epoch"><th scope="rowgroup" colspan="4">@template.part.epoch(row = group.getFirst())</th></tr>
        @endif
        @for(var row : group)@template.part.eventrow(row = row, isTab = model.isTab())@endfor
        </tbody>
        @endfor
    </table>
    @endif
    <div id="event-end">
    @if(filter.period().isReversed())
        <p class="refusal" role="alert">The period ends before it starts. Correct one of its times.</p>
    @elseif(coverage.stop() == Stop.UNREADABLE)
        <p class="refusal" role="alert">The audit log cannot be read. For the cause, read
            @template.part.advice(text = GatewayLog.LOCATION).</p>
    @elseif(coverage.stop() == Stop.SCAN_LIMIT)
        <p class="muted" data-searching="${model.query().limit()}">Searched back to
            ${Formats.timestamp(coverage.since().get())} so far.</p>
    @elseif(rows.isEmpty())
        <p class="muted" data-no-match>No @if(!model.isNewest())<span data-later-page>older </span>@endif<%--
            --%>events match this filter.@if(!model.hasAllKinds())
            <a id="all-kinds" href="${path}${model.allKindsQueryString()}">Search all kinds</a>, including connections,
            sign-ins, refusals and updates of metadata.@endif</p>
    @endif
    @if(!model.isNewest() || model.page().next().isPresent())
    <nav class="pager" aria-label="Pagination">
        @if(!model.isNewest())
            <a class="button" href="${path}${model.newestQueryString()}" data-later-page>Newest</a>
        @endif
        @if(model.page().next().isPresent())
            <a class="button" id="older" rel="next" href="${path}${model.olderQueryString()}">Older</a>
        @endif
    </nav>
    @endif
    @if(model.startOfLog().isPresent())
    <p class="small">The log goes back to ${Formats.timestamp(model.startOfLog().get())}.</p>
    @endif
    </div>
    @if(model.hasClusterEvents())
    <p class="small">Only this gateway lists the events that are marked <span class="tag">local</span>. Every gateway
        lists a namespace's recent changes, but only the gateway that made a change records its caller.</p>
    @endif
    @if(coverage.sharedSince().isPresent())
    <p class="small" data-testid="shared-since">Changes that other gateways made are complete only from
        ${Formats.timestamp(coverage.sharedSince().get())} on. For earlier ones, ask <a href="/gateways">the gateway</a>
        that owned the namespace.</p>
    @endif
    @if(model.auditHead().isPresent())
    !{String verify = "rollcall-gateway audit verify " + model.dataDir() + " --head " + model.auditHead().get();}
    <p class="small" data-testid="chain">To check the audit log for edits, copy the command and run it on the gateway's
        host. It includes the hash of the log's latest checkpoint, which is written every five minutes.
        Save the command on another machine, and you can run it later to check that the log has not been truncated.
        <button class="button copy" type="button" data-copy="${verify}">Copy command</button></p>
    @endif
</section>
</div>
