@import io.rollcall.server.admin.namespace.Timeline
@import io.rollcall.server.admin.web.Formats
@import java.util.Optional
@param Optional<Timeline> model
@if(model.isPresent())
!{var timeline = model.get();}
!{int top = timeline.top();}
<section class="card timeline" aria-labelledby="h-timeline" data-testid="timeline">
    <div class="card-head">
        <h2 id="h-timeline">Timeline</h2>
        <p class="legend">
            <span>@template.part.swatch(kind = "ready-nodes")ready nodes</span>
            @if(timeline.hasFailedNodes())<span>@template.part.swatch(kind = "failed-nodes")failed nodes</span>@endif
            @for(var key : timeline.legend().entrySet())
            <span>@template.part.swatch(kind = key.getValue())${key.getKey()}</span>
            @endfor
        </p>
        <a class="button copy" id="history-json" href="/api/v1/namespaces/${timeline.namespace()}/history">JSON</a>
    </div>
    @template.part.hatching()
    <div class="lanes">
        <div class="lane-names" aria-hidden="true">
            <p><span class="num">${Formats.number(top)}</span> Nodes <span class="num">0</span></p>
            <p>${timeline.bandName()}</p>
            @if(!timeline.incidents().isEmpty())<p>Incidents</p>@endif
        </div>
        <div class="plot" id="timeline-plot" tabindex="0" role="slider" aria-labelledby="h-timeline"
             aria-valuenow="100" aria-valuetext="Use the arrow keys to read the figures."
             data-start="${timeline.axis().start().toEpochMilli()}" data-end="${timeline.axis().end().toEpochMilli()}">
            <svg class="area" aria-hidden="true">
                @for(var step : timeline.steps())
                !{var area = timeline.area(step);}
                !{double total = Timeline.height(step.ready() + step.failed(), top);}
                <svg x="${area.x()}%" width="${area.width()}%" class="band">
                    <title>${area.title()}</title>
                    <svg y="${100 - total}%">
                        <rect data-kind="ready-nodes" width="100%" height="100%"/>
                        <rect data-kind="failed-nodes" width="100%" height="${Timeline.height(step.failed(), top)}%"/>
                    </svg>
                </svg>
                @endfor
            </svg>
            <svg class="bands" aria-hidden="true" data-name="${timeline.bandName()}">
                @for(var band : timeline.bands())@template.part.band(band = band)@endfor
            </svg>
            @if(!timeline.incidents().isEmpty())
            <svg class="bands" aria-hidden="true" data-name="Incident">
                @for(var band : timeline.incidents())@template.part.band(band = band)@endfor
            </svg>
            @endif
            <svg class="cursor" aria-hidden="true"><line y2="100%"/></svg>
        </div>
        <p class="axis num">@for(var tick : timeline.ticks())<span>${tick}</span>@endfor</p>
    </div>
    <p class="small readout" id="timeline-readout">Point at the timeline, or select it and use the arrow keys.</p>
</section>
@endif
