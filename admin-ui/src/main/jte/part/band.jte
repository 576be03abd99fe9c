@import io.rollcall.server.admin.web.chart.Band
@param Band band
<svg x="${band.x()}%" width="${band.width()}%" height="100%"
     class="band ${band.widthClass()}" data-kind="${band.kind()}">
    <title>${band.title()}</title>
    <rect width="100%" height="100%" rx="3"/>
    @if(!band.label().isEmpty())
    <text class="long" x="7" y="14">${band.label()}</text><text class="short" x="5" y="14">${band.shortLabel()}</text>
    @endif
</svg>
