@import io.rollcall.server.admin.event.EventsModel
@import io.rollcall.server.admin.view.EventPeriod
@param EventsModel model
@param String path
!{var filter = model.query().filter();}
<div class="tools event-tools">
    <form class="filter" method="get" data-filter>
        <input type="search" id="events-text" name="text" value="${filter.text()}" maxlength="200"
            placeholder="Search events" aria-label="Search by description, caller, address, serial or message"
            data-preserve>
        <select id="events-kind" name="kind" aria-label="Kind" data-preserve>
            @for(var kind : EventsModel.kinds())
            <option value="${kind}" selected="${kind.equals(model.kind())}">${EventsModel.label(kind)}</option>
            @endfor
        </select>
        @if(!model.isTab())
            <input class="capability" type="search" id="events-namespace" name="namespace"
                value="${filter.namespace().orElse("")}" maxlength="63" placeholder="Namespace"
                aria-label="Namespace (enter gateway for events without one)" data-preserve>
        @endif
        <div class="period">
            @template.part.eventbound(name = "from", value = filter.period().from(), ofDateAlone = "00:00")
            @template.part.eventbound(name = "to", value = filter.period().to(), ofDateAlone = "23:59:59")
            @if(!filter.period().equals(EventPeriod.ALWAYS))
                <a class="button" id="any-time" href="${path}${model.anyTimeQueryString()}">Clear times</a>
            @endif
            <label><input type="checkbox" id="events-updates" name="updates" value="true"
                    checked="${filter.hasUpdates()}" data-preserve> Updates of metadata</label>
        </div>
        @if(filter.node().isPresent())<input type="hidden" name="node" value="${filter.node().getAsInt()}">@endif
        @if(filter.epoch().isPresent())<input type="hidden" name="epoch" value="${filter.epoch().getAsLong()}">@endif
        @if(!filter.reason().isEmpty())<input type="hidden" name="reason" value="${filter.reason()}">@endif
        <noscript><button class="button" type="submit">Filter</button></noscript>
    </form>
    @if(!model.linkedFilters().isEmpty())
    <a class="button copy" href="${path}">${model.linkedFilters()}
        <span aria-hidden="true">×</span><span class="sr">: clear filter</span></a>
    @endif
    <a class="button copy" id="export" href="${model.exportPath()}" download="events.json">Export</a>
</div>
<p class="refusal" id="filter-error" role="alert" hidden></p>
<p class="small" id="export-status" role="status" data-preserve></p>
