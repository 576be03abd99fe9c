@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.web.NavigationModel
@param NavigationModel model
<nav class="nav" aria-label="Pages">
@for(var entry : model.entries())
    <a href="${entry.path()}" id="nav-${entry.key()}" aria-current="${entry.isActive(model.active()) ? "page" : "false"}">${entry.label()}@if(entry.key().equals("overview"))<span class="num" data-testid="nav-nodes">${Formats.count(model.nodes(), "node", "nodes")}</span>@elseif(entry.key().equals("namespaces"))<span class="num" data-testid="nav-namespaces">${Formats.number(model.namespaces())}</span>@endif</a>
@endfor
</nav>
