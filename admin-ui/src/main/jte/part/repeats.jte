@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.FoldedEvents
@param FoldedEvents.Row row
@if(row.events().size() > 1)
<%-- The ID is that of the oldest event, so that the list stays open when another repeat arrives. --%>
!{var id = "repeats-" + row.oldest().id();}
<details class="repeats num" id="${id}">
    <summary id="${id}-summary">${row.isCutOff() ? "at least " : ""}${row.events().size()} times since
        ${Formats.dayAndTime(row.oldest().time())} ${Formats.ZONE.getId()}</summary>
    <p>@for(var event : row.events())<a href="${event.path()}">${Formats.dayAndTime(event.time())}</a> @endfor</p>
</details>
@endif
