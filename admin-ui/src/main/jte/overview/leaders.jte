@import io.rollcall.text.Durations
@import io.rollcall.server.admin.overview.LeaderTimeline
@import io.rollcall.server.admin.web.Formats
@param LeaderTimeline model
@if(!model.rows().isEmpty())
<section class="card" aria-labelledby="h-leaders" data-testid="leaders">
    <div class="leaders-head">
        !{var length = model.axis().length();}
        <h2 id="h-leaders">Leader history, last ${length.toMinutes() == 60 ? "hour" : Durations.describe(length)}</h2>
        <p class="small num">Each bar is one leader and its
            @template.part.word(word = "term", id = "term", content = @`term`), from
            ${Formats.timeOfDay(model.axis().start())} to ${Formats.timeOfDay(model.axis().end())} UTC</p>
    </div>
    @template.part.hatching()
    <dl class="leaders">
    @for(var row : model.rows())
        <dt><a class="clip" href="/namespaces/${row.namespace()}" id="leaders-${row.namespace()}"
                title="${row.namespace()}">${row.namespace()}</a></dt>
        <dd><svg class="bands" role="img" aria-label="${row.description()}">
        @for(var band : row.bands())
            @template.part.band(band = band)
        @endfor
        </svg></dd>
    @endfor
    </dl>
    @if(model.more() > 0)
        <p class="small">and ${Formats.count(model.more(), "more namespace", "more namespaces")}</p>
    @endif
</section>
@endif
