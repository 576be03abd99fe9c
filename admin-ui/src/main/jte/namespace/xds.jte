@import io.rollcall.admin.NamespaceTypes.Xds
@import io.rollcall.server.admin.web.Formats
@param Xds xds
!{int maxListed = 8;}
@if(xds.streams() > 0 || xds.lastNack() != null)
<section class="card" aria-labelledby="h-xds" data-testid="xds">
    <h2 id="h-xds">xDS</h2>
    <p class="small">${Formats.count(xds.streams(), "xDS stream", "xDS streams")} open.@if(!xds.excludedNodes().isEmpty()) Excluded from xDS: ${String.join(", ", xds.excludedNodes().stream().limit(maxListed).map(node -> "node " + node.nodeId() + " (" + node.reason() + ")").toList())}@if(xds.excludedNodes().size() > maxListed) and ${Formats.number(xds.excludedNodes().size() - maxListed)} more@endif.@endif</p>
    @if(xds.lastNack() != null)
    !{var nack = xds.lastNack();}
    <p class="small">Last rejected update (NACK): at ${Formats.timestamp(nack.at())}, ${nack.client()} rejected the ${nack.resources()} that the gateway sent. Error: ${nack.message()}</p>
    @endif
</section>
@endif
