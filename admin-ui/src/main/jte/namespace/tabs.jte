@import io.rollcall.server.admin.web.NamespaceTabs
@import java.util.List
@import java.util.Map
@param NamespaceTabs model
<h1 class="title">${model.name()}
    @if(model.isManaged())<span class="tag">managed</span>@endif
    @if(model.team().isPresent())
        <a class="tag" id="team" href="/teams/${model.team().get()}">team ${model.team().get()}</a>
    @endif
</h1>
<nav class="tabs" aria-label="Namespace">
    @for(var tab : List.of(Map.entry("Nodes", ""), Map.entry("Join tokens", "/join-tokens"),
            Map.entry("Events", "/events"), Map.entry("Settings", "/settings")))
    @if(model.isManaged() || !tab.getKey().equals("Join tokens"))
        <a href="/namespaces/${model.name()}${tab.getValue()}"
            aria-current="${tab.getKey().equals(model.current()) ? "page" : null}">${tab.getKey()}</a>
    @endif
    @endfor
</nav>
<a class="button primary" id="connect-node" href="/connect?namespace=${model.name()}">Connect a node</a>
