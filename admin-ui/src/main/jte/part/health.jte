@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.registry.health.ClusterHealth
@param ClusterHealth cluster
!{String health = cluster.health().label();}
!{String ready = Formats.number(cluster.ready()) + " of " + Formats.number(cluster.expected()) + " ready";}
<span class="cluster" data-testid="health"><span class="health ${health}-cluster">${health}</span>@if(
    cluster.expected() > 0) <span class="num nowrap">${ready}</span>@endif</span>