@import io.rollcall.server.admin.namespace.RingDiagram
@import io.rollcall.server.admin.web.Formats
@param RingDiagram ring
@param String namespace
!{String size = RingDiagram.number(ring.radius());}
<svg class="ring" viewBox="-130 -104 260 208" aria-hidden="true">
    @for(var mark : ring.marks())
    !{var node = mark.node();}
    !{var id = node.identity().name();}
    <a href="/namespaces/${namespace}/nodes/${id}" tabindex="-1">
        <title>${mark.title()}</title>
        <g transform="translate(${mark.x()} ${mark.y()}) scale(${size})">
            @if(mark.reportDiffers())<circle class="differs" data-node="${id}" r="1.6"/>@endif
            @if(mark.isLeader() && node.notReady().isEmpty())
                <circle class="mark elected" r="${RingDiagram.LEADER_SCALE}"/>
                <path class="star" d="M0-.95L.24-.33.9-.29.39.13.56.77 0 .41-.56.77-.39.13-.9-.29-.24-.33z"/>
            @else
                <circle class="backing" r="1.2"/>
                <g class="mark state ${node.state()}" transform="scale(.2)">@template.part.symbol(state = node.state())
                </g>
            @endif
        </g>
        @if(ring.hasLabels())<text x="${mark.labelX()}" y="${mark.labelY()}">${id}</text>@endif
        @if(ring.marks().size() <= 7 && node.name().isPresent())
            <text class="machine" x="${mark.x()}" y="${mark.y()}"
                dy="${Double.parseDouble(mark.y()) > 50 ? -20 : 23}">${Formats.diagramName(node.name().get())}</text>
        @endif
    </a>
    @endfor
    @if(ring.leader().isEmpty())<text class="leaderless">no leader</text>@endif
</svg>
