@import io.rollcall.server.admin.web.NavigationModel
@param NavigationModel model
<nav class="nav" aria-label="Pages">
@for(var entry : model.entries())
    <a href="${entry.path()}" id="nav-${entry.key()}" aria-current="${entry.isActive(model.active())
            ? "page" : "false"}">${entry.label()}@if(model.count(entry) != null)<span class="num"
            data-testid="nav-${entry.key().equals("overview") ? "nodes"
                : entry.key()}">${model.count(entry)}</span>@endif</a>
@endfor
</nav>
