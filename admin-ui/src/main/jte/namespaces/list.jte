@import io.rollcall.server.admin.namespace.NamespaceOrder
@import io.rollcall.server.admin.namespace.NamespacesModel
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.registry.health.Health
@param NamespacesModel model
!{var query = model.query();}
<section class="card" aria-label="Matching namespaces">
    @if(model.rows().isEmpty())
        <p class="muted" data-testid="nothing">@if(model.total() == 0)There are no namespaces. The <a href="/">overview</a> has the first steps.@else No namespaces match this filter. <a href="${model.path()}">Show all ${Formats.number(model.total())}</a>@endif</p>
    @else
    <table class="table stack namespaces">
        <thead><tr>
            <th scope="col" aria-sort="${model.ariaSort(NamespaceOrder.NAME)}"><a href="${model.path()}${query.with(NamespaceOrder.NAME).queryString()}" id="sort-name">Name</a></th>
            <th scope="col" aria-sort="${model.ariaSort(NamespaceOrder.SEVERITY)}"><a href="${model.path()}${query.with(NamespaceOrder.SEVERITY).queryString()}" id="sort-severity">Health</a></th>
            <th scope="col">Issues</th>
            <th scope="col">Leader</th>
            <th scope="col" class="right minor">@template.part.word(word = "term", id = "term", content = @`Term`)</th>
            <th scope="col" aria-sort="${model.ariaSort(NamespaceOrder.NODES)}"><a href="${model.path()}${query.with(NamespaceOrder.NODES).queryString()}" id="sort-nodes">Nodes</a></th>
        </tr></thead>
        <tbody>
        @for(var namespace : model.rows())
            <tr data-namespace="${namespace.name()}" data-revision="${namespace.revision()}" class="${namespace.areFaultsMuted() ? "is-muted" : null}">
                <th scope="row"><a id="ns-${namespace.name()}" href="/namespaces/${namespace.name()}">${namespace.name()}</a>@if(!namespace.cluster().software().isEmpty()) <span class="tag">${namespace.cluster().software()}</span>@endif@if(model.managed().contains(namespace.name())) <span class="tag">managed</span>@endif@if(namespace.isThrowaway()) <span class="tag">throwaway</span>@endif</th>
                <td data-label="Health">@template.part.health(cluster = namespace.cluster())</td>
                <td data-label="Issues" class="${namespace.issues().isEmpty() && namespace.mute().isEmpty() ? "no-issues" : "wrap"}">@if(namespace.issues().isEmpty() && namespace.mute().isEmpty())<span class="muted">${namespace.health() == Health.UNKNOWN ? "unknown" : "none"}</span>@endif@for(var issue : namespace.issues())<p>@if(namespace.unmutedIssues().contains(issue))@template.part.severity(severity = issue.severity()) @endif${issue.summary()}</p>@endfor@if(namespace.mute().isPresent())<p>@template.part.mute(mute = namespace.mute().get())</p>@endif</td>
                <td data-label="Leader" data-testid="leader">@if(namespace.leader().isPresent())!{var leader = namespace.leader().get();}<span class="leader"><span aria-hidden="true">★</span> ${"node " + leader.nodeId()}</span> <span class="muted mono address">${leader.address()}</span>@else<span class="muted">none</span>@endif</td>
                <td data-label="Term" class="right num minor">@if(namespace.term() == 0)<span class="muted">none</span>@else${Formats.number(namespace.term())}@endif</td>
                <td data-label="Nodes">@if(namespace.nodes() == 0)<span class="muted">none</span>@else@template.part.counts(counts = namespace.cluster()::count)@endif</td>
            </tr>
        @endfor
        </tbody>
    </table>
    @endif
</section>
<div class="pager">
    <p class="small num" data-testid="found">@if(model.found() > 0)${Formats.number(model.first())} to ${Formats.number(model.first() + model.rows().size() - 1)} of ${Formats.number(model.found())}@endif</p>
    @if(model.pages() > 1)
    <nav aria-label="Pagination">
        @if(query.page() > 1)<a class="button" id="page-previous" rel="prev" href="${model.path()}${query.onPage(query.page() - 1).queryString()}">Previous</a>@endif
        @if(query.page() < model.pages())<a class="button" id="page-next" rel="next" href="${model.path()}${query.onPage(query.page() + 1).queryString()}">Next</a>@endif
    </nav>
    @endif
</div>
