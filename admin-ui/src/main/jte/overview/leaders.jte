@import io.rollcall.text.Durations
@import io.rollcall.server.admin.overview.LeaderTimeline
@import io.rollcall.server.admin.web.Formats
@param LeaderTimeline model
@if(!model.rows().isEmpty())
<section class="card" aria-labelledby="h-leaders" data-testid="leaders">
    <div class="leaders-head">
        <h2 id="h-leaders">Leader history, last ${model.axis().length().toMinutes() == 60 ? "hour" : Durations.describe(model.axis().length())}</h2>
        <p class="small num">Each bar is one leader and its @template.part.word(word = "term", id = "term", content = @`term`), from ${Formats.timeOfDay(model.axis().start())} to ${Formats.timeOfDay(model.axis().end())} UTC</p>
    </div>
    <svg class="patterns" aria-hidden="true"><defs><pattern id="hatched" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect class="gap-ground" width="7" height="7"/><rect class="gap-line" width="3.5" height="7"/></pattern></defs></svg>
    <dl class="leaders">
    @for(var row : model.rows())
        <dt><a class="clip" href="/namespaces/${row.namespace()}" id="leaders-${row.namespace()}" title="${row.namespace()}">${row.namespace()}</a></dt>
        <dd><svg class="bands" role="img" aria-label="${row.description()}">
        @for(var band : row.bands())
            <svg x="${band.x()}%" width="${band.width()}%" height="20" class="band ${band.widthClass()}" data-kind="${band.kind()}"><title>${band.title()}</title><rect width="100%" height="20" rx="3"/><text class="long" x="7" y="14">${band.label()}</text><text class="short" x="5" y="14">${band.shortLabel()}</text></svg>
        @endfor
        </svg></dd>
    @endfor
    </dl>
    @if(model.more() > 0)
        <p class="small">and ${Formats.count(model.more(), "more namespace", "more namespaces")}</p>
    @endif
</section>
@endif
