@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.registry.health.ClusterHealth
@param ClusterHealth cluster
<span class="cluster" data-testid="health"><span class="health ${cluster.health().label()}-cluster">${cluster.health().label()}</span>@if(cluster.expected() > 0) <span class="num nowrap">${Formats.number(cluster.ready())} of ${Formats.number(cluster.expected())} ready</span>@endif</span>