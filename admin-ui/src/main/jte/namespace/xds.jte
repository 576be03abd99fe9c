@import io.rollcall.admin.NamespaceTypes.Xds
@import io.rollcall.server.admin.namespace.XdsSummary
@import io.rollcall.server.admin.web.Formats
@param Xds xds
@if(xds.streams() > 0 || xds.lastNack() != null)
<section class="card" aria-labelledby="h-xds" data-testid="xds">
    <h2 id="h-xds">xDS</h2>
    <p class="small">${XdsSummary.of(xds)}</p>
    @if(xds.lastNack() != null)
    !{var nack = xds.lastNack();}
    <p class="small">Last rejected update (NACK): at ${Formats.timestamp(nack.at())},
        ${nack.client()} rejected the ${nack.resources()} that the gateway sent. Error: ${nack.message()}</p>
    @endif
</section>
@endif
