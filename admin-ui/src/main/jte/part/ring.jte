@import io.rollcall.server.registry.NodeStatus
@import io.rollcall.server.admin.namespaces.RingDiagram
@import io.rollcall.server.admin.page.Parameters
@param RingDiagram ring
@param String namespace
!{String size = RingDiagram.number(ring.radius());}
<svg class="ring" viewBox="-130 -104 260 208" aria-hidden="true">
    <circle class="orbit" r="${RingDiagram.RING_RADIUS}"/>
    @for(var mark : ring.followers())<line class="spoke ${mark.lineClass()}" x1="${ring.leader().get().x()}" y1="${ring.leader().get().y()}" x2="${mark.x()}" y2="${mark.y()}"/>@endfor
    @for(var mark : ring.marks())
    !{var node = mark.node();}
    <a href="/namespaces/${namespace}/nodes/${node.id()}" tabindex="-1"><title>node ${node.id()}, ${node.leader() ? "leader" : Parameters.enumValue(node.state())}@if(node.claim().isPresent()); reported leader: node ${node.claim().get().leaderId()}@if(node.claim().get().term() > 0), term ${node.claim().get().term()}@endif@endif</title><g transform="translate(${mark.x()} ${mark.y()}) scale(${size})">@if(node.leader())<circle class="mark elected" r="${RingDiagram.LEADER_SCALE}"/><path class="star" d="M0-.95L.24-.33.9-.29.39.13.56.77 0 .41-.56.77-.39.13-.9-.29-.24-.33z"/>@elseif(node.state() == NodeStatus.ACTIVE)<circle class="mark ${node.readiness().ready() ? "active" : "unready"}" r="1"/>@elseif(node.state() == NodeStatus.SUSPECTED)<path class="mark suspected" d="M0-1.25L1.2 .9H-1.2z"/>@else<path class="mark failed" d="M-.6-.6L.6 .6M.6-.6L-.6 .6"/>@endif</g>@if(ring.hasLabels())<text x="${mark.labelX()}" y="${mark.labelY()}">${node.id()}</text>@endif</a>
    @endfor
    @if(ring.leader().isEmpty())<text class="leaderless">no leader</text>@endif
</svg>
