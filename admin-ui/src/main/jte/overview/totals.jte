@import io.rollcall.server.admin.overview.Totals
@import io.rollcall.server.admin.web.Formats
@param Totals model
!{var incidents = model.incidents();}
<h1 class="sr">Overview</h1>
<section class="tiles" aria-label="Totals">
    <div class="card tile">
        <h2>Namespaces</h2>
        <p class="big num" data-testid="namespaces">${Formats.number(model.namespaces().size())}</p>
        <p class="counts" data-testid="clusters">
            @if(model.namespaces().isEmpty())<span class="muted">None configured</span>@endif
            @for(var count : model.clusters().entrySet())
            !{var health = count.getKey().label();}
            <span class="health ${health}-cluster">${Formats.number(count.getValue())} ${health}</span>
            @endfor
            @if(model.muted() > 0)<span class="health">${Formats.number(model.muted())} muted</span>@endif
        </p>
    </div>
    <div class="card tile">
        <h2>Nodes</h2>
        <p class="big num" data-testid="nodes">${Formats.number(model.nodes())}</p>
        @template.part.counts(counts = model::count)
    </div>
    <div class="card tile" data-testid="incident-count">
        <h2>Incidents, last 24 hours</h2>
        <p class="big num">${Formats.number(incidents.ongoing() + incidents.ended())}</p>
        <p class="small">${incidents.ongoing() == 0 ? "None" : Formats.number(incidents.ongoing())} ongoing</p>
    </div>
    @if(model.gateway().isSlow())
    <div class="card tile" data-testid="latency">
        <h2>Latency, p99</h2>
        <p class="big num">${model.gateway().latency().orElseThrow()}</p>
        <p class="small sign warning"><span aria-hidden="true">△</span> The gateway is slow.</p>
    </div>
    @endif
    @if(model.gateway().backupNeedsAttention())
    <div class="card tile" data-testid="backup">
        <h2>Last backup</h2>
        <p class="big">${model.gateway().lastBackup()}</p>
        <p class="small">
            @if(!model.gateway().backup().get().isUnreadable())
            <span class="sign warning"><span aria-hidden="true">△</span> Overdue.</span>
            @endif
            <a id="show-backups" href="/security#backups">How to back up</a>
        </p>
    </div>
    @endif
</section>
