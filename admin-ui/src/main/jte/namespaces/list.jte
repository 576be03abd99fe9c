@import io.rollcall.server.admin.namespace.NamespaceOrder
@import io.rollcall.server.admin.namespace.NamespacesModel
@import io.rollcall.server.admin.web.Formats
@param NamespacesModel model
!{var query = model.query();}
<section class="card" aria-label="Matching namespaces">
    @if(model.rows().isEmpty())
        <p class="muted" data-testid="nothing">@if(model.total() == 0)There are no namespaces.
            The <a href="/">overview</a> has the first steps.@else No namespaces match this filter.
            <a href="${model.path()}">Show all ${Formats.number(model.total())}</a>@endif</p>
    @else
    <table class="table stack namespaces">
        <thead><tr>
            <th scope="col" aria-sort="${model.ariaSort(NamespaceOrder.NAME)}">
                <a href="${model.path()}${query.with(NamespaceOrder.NAME).queryString()}" id="sort-name">Name</a></th>
            <th scope="col" aria-sort="${model.ariaSort(NamespaceOrder.SEVERITY)}">
                <a href="${model.path()}${query.with(NamespaceOrder.SEVERITY).queryString()}"
                    id="sort-severity">Health</a></th>
            <th scope="col">Issues</th>
            <th scope="col">Leader</th>
            <th scope="col" class="right minor">@template.part.word(word = "term", id = "term", content = @`Term`)</th>
            <th scope="col" aria-sort="${model.ariaSort(NamespaceOrder.NODES)}">
                <a href="${model.path()}${query.with(NamespaceOrder.NODES).queryString()}" id="sort-nodes">Nodes</a>
            </th>
        </tr></thead>
        <tbody>
        @for(var namespace : model.rows())
            @template.namespaces.row(namespace = namespace, leaderName = model.leaderNames().get(namespace.name()))
        @endfor
        </tbody>
    </table>
    @endif
</section>
<div class="pager">
    !{var range = Formats.number(model.first()) + " to " + Formats.number(model.first() + model.rows().size() - 1);}
    <p class="small num" data-testid="found">@if(model.found() > 0)${range} of ${Formats.number(model.found())}@endif
    </p>
    @if(model.pages() > 1)
    <nav aria-label="Pagination">
        @if(query.page() > 1)
            <a class="button" id="page-previous" rel="prev"
                href="${model.path()}${query.onPage(query.page() - 1).queryString()}">Previous</a>
        @endif
        @if(query.page() < model.pages())
            <a class="button" id="page-next" rel="next"
                href="${model.path()}${query.onPage(query.page() + 1).queryString()}">Next</a>
        @endif
    </nav>
    @endif
</div>
