@import io.rollcall.text.Durations
@import io.rollcall.server.admin.overview.Totals
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.registry.health.Health
@param Totals model
<h1 class="sr">Overview</h1>
<section class="tiles" aria-label="Totals">
    <div class="card tile">
        <h2>Namespaces</h2>
        <p class="big num" data-testid="namespaces">${Formats.number(model.namespaces().size())}</p>
        <p class="counts" data-testid="clusters">@if(model.namespaces().isEmpty())<span class="muted">None configured</span>@endif@for(var health : Health.values())@if(model.count(health) > 0)<span class="health ${health.label()}-cluster">${Formats.number(model.count(health))} ${health.label()}</span> @endif@endfor@if(model.muted() > 0)<span class="health">${Formats.number(model.muted())} muted</span>@endif</p>
    </div>
    <div class="card tile wide">
        <h2>Nodes</h2>
        <p class="big num" data-testid="nodes">${Formats.number(model.nodes())}</p>
        @template.part.counts(counts = model::count)
    </div>
    @if(model.showsLatency())
    <div class="card tile" data-testid="latency">
        <h2>Latency, p99</h2>
        @if(model.latencyMillis().isPresent())
            <p class="big num">${model.latencyMillis().get()} <span class="unit">ms</span></p>
            @template.overview.sparkline(line = model.latencyLine(), window = model.window())
        @else
            <p class="big muted">–</p>
            <p class="small">No calls yet</p>
        @endif
    </div>
    @endif
    @if(model.backup().isPresent())
    !{var backup = model.backup().get();}
    <div class="card tile" data-testid="backup">
        <h2>Last backup</h2>
        @if(backup.last().isEmpty())
            <p class="big muted">None</p>
        @elseif(backup.isUnreadable())
            <p class="big muted">Unknown</p>
        @else
            <p class="big" title="${Formats.timestamp(backup.last().get())}">${Durations.describe(backup.age())} ago</p>
        @endif
        <p class="small">@if(backup.isOverdue())<span class="sign warning"><span aria-hidden="true">△</span> Overdue.</span> @elseif(backup.isClustered())At this gateway. @endif<a id="show-backups" href="/security#backups">How to back up</a></p>
    </div>
    @endif
</section>
