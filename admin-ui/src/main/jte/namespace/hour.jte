@import io.rollcall.text.Durations
@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.web.Formats
@param NamespaceModel model
!{var summary = model.summary();}
@if(model.hour().isEmpty())
<p class="foot">No charts are available for this namespace because the gateway has used all the memory allowed for chart history.</p>
@elseif(summary.nodes() > 0 || model.hour().get().hasNodes())
!{var hour = model.hour().get();}
!{var axis = hour.axis();}
!{var changes = hour.changes();}
!{var terms = hour.terms();}
<section class="card" aria-labelledby="h-hour" data-testid="hour">
    <div class="hour-head">
        <h2 id="h-hour">Last ${axis.length().toMinutes() == 60 ? "hour" : Durations.describe(axis.length())}</h2>
        <p class="small num">${Formats.timeOfDay(axis.start())} to ${Formats.timeOfDay(axis.end())} UTC</p>
        @if(hour.unrecorded() > 0)<p class="small" title="Samples reset on restart">Gray areas have no data.@if(hour.startedWithinAxis()) The gateway started at ${Formats.timeOfDay(model.gateway().startedAt())}.@endif</p>@endif
        <a class="button copy" href="/api/v1/namespaces/${summary.name()}/history">JSON</a>
    </div>
    <div class="charts">
        @template.namespace.chart(id = "changes", title = "Joins and leaves", value = hour.joined(), unit = "joined, " + hour.left() + " left", note = "Joins above, leaves below", unrecorded = hour.unrecorded(), drawing = @`<path class="middle" d="M0 12H120"/><path class="joined" d="${changes.up()}"/><path class="left" d="${changes.down()}"/>`)
        @template.namespace.chart(id = "terms", title = "Term", value = summary.term() == 0 ? "–" : Formats.number(summary.term()), note = summary.term() == 0 ? "No term reported" : hour.elections() == 0 ? "No changes" : Formats.count(hour.elections(), "change", "changes") + "; dashed: no leader", drawing = @`@if(summary.term() > 0)<path d="${terms.withLeader()}"/><path class="leaderless" d="${terms.leaderless()}"/>@endif`)
    </div>
</section>
@endif
