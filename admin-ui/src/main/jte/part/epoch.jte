@import io.rollcall.server.admin.view.FoldedEvents
@import io.rollcall.server.admin.web.Formats
@param FoldedEvents.Row row
!{var epoch = row.epoch().orElse(null);}
@if(epoch == null)
Earlier events
@else
!{var start = epoch.start().orElse(null);}
@template.part.word(word = "epoch", id = row.newest().id().toString(), content = @`Epoch ${Formats.number(
    epoch.number())}`)@if(epoch.run().isPresent()), run <code>${epoch.run().get()}</code>@endif@if(
    start != null)<span class="small">, started
    <time datetime="${start.toString()}">${Formats.dayAndTime(start)} ${Formats.ZONE.getId()}</time></span>@endif
@endif
