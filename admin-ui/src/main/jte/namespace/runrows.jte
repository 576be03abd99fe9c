@import io.rollcall.server.admin.run.RunTable
@import io.rollcall.server.admin.web.Formats
@import java.util.List
@param List<RunTable.Row> rows
@param boolean hasNames
<table class="table stack runs">
    <thead><tr>
        <th scope="col">Epoch</th>
        @if(hasNames)<th scope="col">Run</th>@endif
        <th scope="col">Start (${Formats.ZONE.getId()})</th>
        <th scope="col">Duration</th>
        <th scope="col">Nodes</th>
        <th scope="col">Outcome</th>
        <td></td>
    </tr></thead>
    <tbody>
    @for(var row : rows)
    !{var run = row.run();}
    <tr data-epoch="${run.epoch()}" data-outcome="${row.outcome()}">
        <th scope="row" class="num">${run.epoch()}</th>
        @if(hasNames)<td data-label="Run" class="wrap">${run.name()}</td>@endif
        <td data-label="Start" class="num nowrap">${Formats.dayAndTime(run.start())}</td>
        <td data-label="Duration" class="num nowrap">${row.duration()}</td>
        <td data-label="Nodes" class="num">${Formats.number(run.nodes())}</td>
        <td data-label="Outcome" class="wrap">
            <span class="health">${row.outcome()}</span> ${run.summary()}
            @if(!row.quotation().isEmpty())<span class="quotation"><bdi>${row.quotation()}</bdi></span>@endif
        </td>
        <td><a id="run-${run.epoch()}" href="${row.eventsPath()}">Events</a></td>
    </tr>
    @endfor
    </tbody>
</table>
