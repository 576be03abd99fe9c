@import io.rollcall.server.admin.view.FoldedEvents
@import io.rollcall.server.admin.web.Formats
@param FoldedEvents.Row row
!{var epoch = row.epoch().orElse(null);}
@if(epoch == null)Earlier events@else@template.part.word(word = "epoch", id = row.newest().id().toString(), content = @`Epoch ${Formats.number(epoch.number())}`)@if(epoch.run().isPresent()), run <code>${epoch.run().get()}</code>@endif@if(epoch.start().isPresent())<span class="small">, started <time datetime="${epoch.start().get().toString()}">${Formats.dayAndTime(epoch.start().get())} ${Formats.ZONE.getId()}</time></span>@endif@endif