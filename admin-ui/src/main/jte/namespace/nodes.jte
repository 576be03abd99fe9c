@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.namespace.NodeColumn
@import io.rollcall.server.admin.node.NodeFilter.State
@import io.rollcall.server.admin.node.NodeOrder
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.web.Parameters
@import java.util.stream.Stream
@param NamespaceModel model
!{var summary = model.summary();}
<section class="card${model.nodes().all().size() > 10 ? " many" : ""}" data-huge="${model.total() > 1_500 ? "true" : null}" aria-labelledby="h-nodes">
    !{var selection = model.nodes();}
    !{var query = selection.query();}
    <div class="tools">
        <h2 class="sr" id="h-nodes">Nodes</h2>
        @if(!selection.all().isEmpty())
        <form class="filter" method="get" data-filter>
            <input type="search" id="filter-text" name="text" value="${query.filter().text()}" maxlength="200" placeholder="Name, ID, address, zone=north" aria-label="Search by name, ID, address, join token, capabilities or metadata" hx-preserve="true">
            <select id="filter-state" name="state" aria-label="State" hx-preserve="true">
                <option value="">All states</option>
                @for(var state : State.values())
                @if(model.isManaged() || !state.needsEnrollment())<option value="${Parameters.enumValue(state)}" selected="${query.filter().state().filter(state::equals).isPresent()}">${state.label()}</option>@endif
                @endfor
            </select>
            <input class="capability" type="search" id="filter-capability" name="capability" value="${query.filter().capability()}" maxlength="200" placeholder="Capability" aria-label="Capability (exact match)" hx-preserve="true">
            @if(query.order() != NodeOrder.STATE)<input type="hidden" name="order" value="${Parameters.enumValue(query.order())}">@endif
            @if(query.descending())<input type="hidden" name="descending" value="true">@endif
            <noscript><button class="button" type="submit">Filter</button></noscript>
        </form>
        <span class="found num" data-testid="found">@if(query.filter().isAll())${Formats.count(selection.all().size(), "node", "nodes")}@else${Formats.number(selection.found().size())} of ${Formats.number(selection.all().size())}@endif</span>
        <a class="button copy" href="${model.csvPath()}" download>CSV</a>
        <a class="button copy" href="${model.jsonPath()}" download="${summary.name()}-nodes.json">JSON</a>
        @endif
    </div>
    @if(selection.all().isEmpty())
        <p class="muted">No nodes are registered. <a href="/connect?namespace=${summary.name()}">Connect a node</a></p>
    @elseif(selection.found().isEmpty())
        <p class="muted">No nodes match this filter. <a href="/namespaces/${summary.name()}">Show all</a></p>
    @else
    !{var columns = model.columns();}
    <table class="table stack nodes">
        <thead><tr>
            @if(model.mayEvict())<td class="select"><input type="checkbox" id="select-all" autocomplete="off" aria-label="Select all nodes on this page"></td>@endif
            @template.part.sorted(query = query, column = NodeOrder.NODE, name = "Node")
            @if(model.isManaged())@template.part.sorted(query = query, column = NodeOrder.NAME, name = "Name")@endif
            @template.part.sorted(query = query, column = NodeOrder.STATE, name = "State")
            @for(var column : columns)
            @if(column.order().isPresent())@template.part.sorted(query = query, column = column.order().get(), name = column.label())@else<th scope="col" class="${column == NodeColumn.DETAILS ? "details" : null}">${column.label()}</th>@endif
            @endfor
        </tr></thead>
        <tbody>
        @for(var row : selection.rows())@template.namespace.row(model = model, row = row, columns = columns)@endfor
        </tbody>
    </table>
    @if(model.mayEvict())
    <form class="selection" id="selection" action="/namespaces/${summary.name()}/evict-nodes">
        <strong class="num" id="selected"></strong>
        <p><button class="button" id="evict" type="submit">Evict…</button> <span class="small">Stops the node.</span></p>
        @if(model.mayRevoke())<p><button class="button" id="revoke" type="submit" formaction="/namespaces/${summary.name()}/revoke-nodes">Revoke…</button> <span class="small">Stops it and locks it out.</span></p>@endif
        @if(model.mayRemove())<p><button class="button" id="remove" type="submit" formaction="/namespaces/${summary.name()}/remove-nodes">Remove…</button> <span class="small">${model.isManaged() ? "Retires a stopped node, and frees its ID." : "Retires a stopped node."}</span></p>@endif
    </form>
    @endif
    !{var first = selection.rows().get(0);}
    !{var common = Stream.of(NodeColumn.values()).filter(column -> !columns.contains(column) && column.hasValue(first)).toList();}
    @if(!common.isEmpty())
    <p class="common small" data-testid="common"><strong>Same in all rows</strong> @for(var column : common)<span>${column.label()}: @template.namespace.cell(model = model, row = first, column = column)</span> @endfor</p>
    @endif
    @if(selection.pages() > 1)
    <nav class="pager" aria-label="Pagination">
        @if(query.page() > 1)<a class="button" id="page-previous" rel="prev" href="/namespaces/${summary.name()}${query.onPage(query.page() - 1).queryString()}">Previous</a>@endif
        <span class="num">${Formats.number(selection.offset() + 1)} to ${Formats.number(selection.offset() + selection.rows().size())} of ${Formats.number(selection.found().size())}</span>
        @if(query.page() < selection.pages())<a class="button" id="page-next" rel="next" href="/namespaces/${summary.name()}${query.onPage(query.page() + 1).queryString()}">Next</a>@endif
    </nav>
    @endif
    @endif
</section>
