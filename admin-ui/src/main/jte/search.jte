@import io.rollcall.server.admin.namespace.SearchModel
@import io.rollcall.server.admin.web.Formats
@param SearchModel model
<div class="page">
<h1>Machines</h1>
@if(!model.namespaces().isEmpty())
<p class="matches" data-testid="namespaces">Matching namespaces:
    @for(var name : model.namespaces().stream().limit(SearchModel.MAX_NAMESPACES).toList())
        <a href="/namespaces/${name}">${name}</a>
    @endfor
    @if(model.namespaces().size() > SearchModel.MAX_NAMESPACES)
        <a href="${model.namespacesPath()}">Show all ${Formats.number(model.namespaces().size())}</a>
    @endif
</p>
@endif
<section class="card" aria-label="List of machines">
    <p class="muted wrap"
        data-testid="found">${Formats.count(model.machines().size(), "machine", "machines")}@if(!model.text().isEmpty())
        with “${model.text()}” in a name or address. <a href="/search">Show all</a>@elseif(model.machines().isEmpty()).
        A machine appears here when its first node enrolls or registers.@else.
        Machines report their own names, which the gateway does not verify.@endif</p>
    @if(!model.machines().isEmpty())
    <table class="table stack machines">
        <thead><tr><th scope="col">Machine</th><th scope="col">Cluster</th><th scope="col">Node</th>
                <th scope="col">State</th><th scope="col">Address</th></tr></thead>
        @for(var group : model.groups())
        !{var machine = group.machine();}
        <tbody data-machine="${machine.name()}">
        @for(int i = 0; i < group.nodes().size(); i++)
            !{var node = group.nodes().get(i);}
            !{var cluster = node.cluster();}
            !{var health = node.health().orElse(null);}
            <tr data-node="${cluster.name()}/${node.id()}" class="${cluster.areFaultsMuted() ? "is-muted" : null}">
                @if(i == 0)
                <th scope="rowgroup" rowspan="${group.nodes().size()}">${machine.name()}
                    @if(machine.team().isPresent())<span class="tag">team ${machine.team().get()}</span>@endif
                    @if(machine.nodes().size() > 1)<p class="small">${group.summary()}</p>@endif
                </th>
                @endif
                <td class="wrap"><a href="/namespaces/${cluster.name()}">${cluster.name()}</a>
                    <span class="health ${cluster.health().label()}-cluster">${cluster.health().label()}</span></td>
                <td class="nowrap"><a href="/namespaces/${cluster.name()}/nodes/${node.id()}">node ${node.id()}</a></td>
                <td>@template.part.state(state = health == null ? "offline"
                            : health.state().label())@if(health != null && !health.reason().label().isEmpty())
                    <span class="tag">${health.reason().label()}</span>@endif</td>
                <td class="mono">@template.part.name(name = node.address())</td>
            </tr>
        @endfor
        </tbody>
        @endfor
    </table>
    @endif
</section>
@if(model.pages() > 1)
<div class="pager">
    <p class="small num">Page ${Formats.number(model.page())} of ${Formats.number(model.pages())}</p>
    <nav aria-label="Pagination">
        @if(model.page() > 1)
            <a class="button" id="page-previous" rel="prev"
                href="${model.path(model.page() - 1)}">Previous</a>
        @endif
        @if(model.page() < model.pages())
            <a class="button" id="page-next" rel="next"
                href="${model.path(model.page() + 1)}">Next</a>
        @endif
    </nav>
</div>
@endif
</div>
