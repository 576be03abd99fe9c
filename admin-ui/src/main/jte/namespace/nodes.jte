@import io.rollcall.server.admin.namespaces.NamespaceModel
@import io.rollcall.server.admin.namespaces.NodeExcerpt
@import io.rollcall.server.registry.NodeStatus
@import io.rollcall.server.admin.nodes.NodeOrder
@import io.rollcall.server.admin.page.Formats
@import io.rollcall.server.admin.page.Parameters
@param NamespaceModel model
!{var summary = model.summary();}
<section class="card" aria-labelledby="h-nodes">
    !{var selection = model.nodes();}
    !{var query = selection.query();}
    <div class="tools">
        <h2 id="h-nodes">Nodes</h2>
        @if(model.total() > 0)
        <form class="filter" method="get" data-filter>
            <input type="search" id="filter-text" name="text" value="${query.filter().text()}" maxlength="200" placeholder="ID, address, zone=north" aria-label="Search by id, address, capabilities or metadata" hx-preserve="true">
            <select id="filter-state" name="state" aria-label="State" hx-preserve="true">
                <option value="">All states</option>
                @for(var state : NodeStatus.values())
                <option value="${Parameters.enumValue(state)}" selected="${query.filter().state().filter(state::equals).isPresent()}">${Parameters.enumValue(state)}</option>
                @endfor
            </select>
            <input class="capability" type="search" id="filter-capability" name="capability" value="${query.filter().capability()}" maxlength="200" placeholder="Capability" aria-label="Capability (exact match)" hx-preserve="true">
            @if(query.order() != NodeOrder.NODE)<input type="hidden" name="order" value="${Parameters.enumValue(query.order())}">@endif
            @if(query.descending())<input type="hidden" name="descending" value="true">@endif
            <noscript><button class="button" type="submit">Filter</button></noscript>
        </form>
        <span class="found num" data-testid="found">@if(query.filter().isAll())${Formats.count(selection.total(), "node", "nodes")}@else${Formats.number(selection.found().size())} of ${Formats.number(selection.total())}@endif</span>
        <a class="button copy" href="${model.csvPath()}" download>CSV</a>
        <a class="button copy" href="${model.jsonPath()}" download="${summary.name()}-nodes.json">JSON</a>
        @endif
    </div>
    @if(model.total() == 0)
        <p class="muted">No nodes are registered. <a href="/connect?namespace=${summary.name()}">Connect a node</a></p>
    @elseif(selection.found().isEmpty())
        <p class="muted">No nodes match this filter. <a href="/namespaces/${summary.name()}">Show all</a></p>
    @else
    <table class="table stack nodes">
        <thead><tr>
            @template.part.sorted(query = query, column = NodeOrder.NODE, name = "Node", numeric = true)
            @template.part.sorted(query = query, column = NodeOrder.STATE, name = "State")
            @template.part.sorted(query = query, column = NodeOrder.ADDRESS, name = "Address")
            @template.part.sorted(query = query, column = NodeOrder.HEARTBEAT, name = "Last heartbeat")
            <th scope="col">Capabilities</th><th scope="col">Metadata</th>
            @template.part.sorted(query = query, column = NodeOrder.JOINED, name = "Joined")
        </tr></thead>
        <tbody>
        @for(var node : selection.rows())
            !{var excerpt = NodeExcerpt.of(node);}
            <tr data-node-id="${node.id()}" data-state="${Parameters.enumValue(node.state())}" data-leader="${String.valueOf(node.leader())}">
<th scope="row" class="right num">@if(node.leader())<span class="leader" title="leader"><span aria-hidden="true">★</span><span class="sr">leader</span></span> @endif<a id="node-${node.id()}" href="/namespaces/${summary.name()}/nodes/${node.id()}">${node.id()}</a></th>
<td data-label="State">@template.part.state(state = node.state())@if(node.bootstrapNode()) <span class="tag" title="Bootstrap node">bootstrap</span>@endif@template.part.readiness(readiness = node.readiness())@if(node.likelyCause().isPresent()) <span class="tag" title="Likely cause">${node.likelyCause().get().label()}</span>@endif</td>
<td data-label="Address" class="mono wrap">${node.details().address()}</td>
<td data-label="Last heartbeat" class="num">@if(node.hasHeartbeatSince(model.gateway().startedAt()))<time class="nowrap" datetime="${node.lastSeen().toString()}">${Formats.age(node.heartbeatAge())} ago</time>@else<span class="muted" title="No heartbeat since the gateway started">none yet</span>@endif@if(model.missedHeartbeats(node) > 0) <span class="muted nowrap">${Formats.number(model.missedHeartbeats(node))} missed</span>@endif</td>
<td data-label="Capabilities" class="wrap">@if(node.details().capabilities().isEmpty())<span class="muted">none</span>@endif@for(var capability : excerpt.capabilities())<span class="tag">${capability}</span> @endfor@template.namespace.more(namespace = summary.name(), node = node.id(), omitted = node.details().capabilities().size() - excerpt.capabilities().size())</td>
<td data-label="Metadata" class="wrap">@if(node.details().metadata().isEmpty())<span class="muted">none</span>@endif@for(var entry : excerpt.metadata())<span class="pair"><span class="muted">${entry.getKey()}</span> ${entry.getValue()}</span> @endfor@template.namespace.more(namespace = summary.name(), node = node.id(), omitted = node.details().metadata().size() - excerpt.metadata().size())</td>
<td data-label="Joined" class="num nowrap">@template.part.ago(time = node.entry().joinedAt(), now = model.now())</td>
            </tr>
        @endfor
        </tbody>
    </table>
    @if(selection.pages() > 1)
    <nav class="pager" aria-label="Pagination">
        @if(query.page() > 1)<a class="button" id="page-previous" rel="prev" href="/namespaces/${summary.name()}${query.onPage(query.page() - 1).queryString()}">Previous</a>@endif
        <span class="num">${Formats.number(selection.offset() + 1)} to ${Formats.number(selection.offset() + selection.rows().size())} of ${Formats.number(selection.found().size())}</span>
        @if(query.page() < selection.pages())<a class="button" id="page-next" rel="next" href="/namespaces/${summary.name()}${query.onPage(query.page() + 1).queryString()}">Next</a>@endif
    </nav>
    @endif
    @endif
</section>
