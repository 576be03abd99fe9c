@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.node.NodeOrder
@param NamespaceModel model
!{var name = model.summary().name();}
!{var table = model.table();}
!{var selection = table.selection();}
<section class="card${table.isLong() ? " many" : ""}" aria-labelledby="h-nodes"
         data-huge="${model.total() > 1_500 ? "true" : null}" data-refresh-with="${table.refreshParameters()}">
    <div class="tools">
        <h2 class="sr" id="h-nodes">Nodes</h2>
        @if(!selection.all().isEmpty())
        @template.namespace.filter(model = model)
        <span class="found num" data-testid="found">${table.count()}</span>
        <a class="button copy" href="${model.csvPath()}" download>CSV</a>
        <a class="button copy" href="${model.jsonPath()}" download="${name}-nodes.json">JSON</a>
        @endif
    </div>
    @if(selection.all().isEmpty())
    <p class="muted">No nodes are registered. <a href="/connect?namespace=${name}">Connect a node</a></p>
    @elseif(selection.found().isEmpty())
    <p class="muted">No nodes match this filter. <a href="/namespaces/${name}">Show all</a></p>
    @else
    !{boolean hasDetails = table.hasDetails();}
    <table class="table stack nodes">
        <thead><tr>
            @if(model.mayEvict())
            <td class="select">
                <input type="checkbox" id="select-all" autocomplete="off" aria-label="Select all nodes on this page">
            </td>
            @endif
            @template.part.sorted(header = table.header(NodeOrder.NODE, "Node"))
            @if(model.isManaged())@template.part.sorted(header = table.header(NodeOrder.NAME, "Name"))@endif
            @template.part.sorted(header = table.header(NodeOrder.STATE, "State"))
            @for(var key : table.keys())@template.part.sorted(header = table.header(key))@endfor
            @for(var column : table.columns())
            @if(column.order().isPresent())
            @template.part.sorted(header = table.header(column.order().get(), column.label()))
            @else
            <th scope="col">${column.label()}</th>
            @endif
            @endfor
            @if(hasDetails)<th scope="col" class="details">Details</th>@endif
        </tr></thead>
        <tbody>
        @for(var row : table.rows())@template.namespace.row(model = model, row = row, hasDetails = hasDetails)@endfor
        </tbody>
    </table>
    @if(model.mayEvict())@template.namespace.selection(model = model)@endif
    !{var first = table.rows().get(0).node();}
    @if(!table.sharedColumns().isEmpty() || table.shared().hasDetails())
    <p class="common small" data-testid="common">
        <strong>Same in all rows</strong>
        @for(var column : table.sharedColumns())
        <span>${column.label()}: @template.namespace.cell(model = model, row = first, column = column)</span>
        @endfor
        @if(table.shared().hasDetails())<span>@template.namespace.excerpt(excerpt = table.shared())</span>@endif
    </p>
    @endif
    @if(selection.pages() > 1)
    !{int page = table.query().page();}
    <nav class="pager" aria-label="Pagination">
        @if(page > 1)
        <a class="button" id="page-previous" rel="prev" href="${table.pageLink(page - 1)}">Previous</a>
        @endif
        <span class="num">${table.range()}</span>
        @if(page < selection.pages())
        <a class="button" id="page-next" rel="next" href="${table.pageLink(page + 1)}">Next</a>
        @endif
    </nav>
    @endif
    @endif
</section>
