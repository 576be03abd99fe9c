@import io.rollcall.server.admin.view.GatewayEvent
@param GatewayEvent event
@if(event.source().isOfDeletedNamespace())
    ${event.namespace()} <span class="tag" title="A namespace that has this name now is another one">deleted</span>
@else
    <a href="/namespaces/${event.namespace()}">${event.namespace()}</a>
@endif
