@import io.rollcall.server.admin.overview.Totals
@import io.rollcall.server.admin.page.Formats
@param Totals model
<h1 class="sr">Overview</h1>
<section class="tiles" aria-label="Totals">
    <div class="card tile">
        <h2>Namespaces</h2>
        <p class="big num" data-testid="namespaces">${Formats.number(model.namespaces())}</p>
        <p class="small">@if(model.problems() + model.warnings() == 0)@if(model.namespaces() > 0)All healthy@else None configured@endif@endif@if(model.problems() > 0)<a href="/namespaces?show=attention">${Formats.number(model.problems())} with a problem</a>@endif@if(model.problems() > 0 && model.warnings() > 0)<br>@endif@if(model.warnings() > 0)<a href="/namespaces?show=attention">${Formats.number(model.warnings())} with a warning</a>@endif</p>
    </div>
    <div class="card tile wide">
        <h2>Nodes</h2>
        <p class="big num" data-testid="nodes">${Formats.number(model.nodes())}</p>
        @template.part.counts(active = model.active(), suspected = model.suspected(), failed = model.failed())
        @if(model.unhealthyHistory().largest() == 0 || model.unhealthyLine().line().isEmpty())
            @template.part.bar(active = model.active(), suspected = model.suspected(), failed = model.failed())
        @else
            <svg class="sparkline unhealthy" viewBox="0 0 120 24" preserveAspectRatio="none" aria-hidden="true"><path class="area suspected" d="${model.unhealthyLine().area()}"/><path class="area failed" d="${model.failedLine().area()}"/></svg>
            <p class="small">Peak: ${Formats.number(model.unhealthyHistory().largest())} suspected or failed</p>
        @endif
    </div>
    <div class="card tile" data-testid="heartbeats">
        <h2>Heartbeats</h2>
        @if(model.heartbeatRate().isPresent())
            <p class="big num">${model.heartbeatRate().get()} <span class="unit">/s</span></p>
            @template.overview.sparkline(line = model.heartbeatLine(), window = model.window())
        @else
            <p class="big muted">–</p>
            <p class="small">Sampled every ${Formats.duration(model.gateway().interval())}</p>
        @endif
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
    <div class="card tile" data-testid="certificate">
        <h2>Gateway certificate</h2>
        @if(model.certificateExpiresIn().isNegative())
            <p class="big">Expired</p>
            <p class="small">Nodes cannot connect</p>
        @else
            <p class="big">${Formats.duration(model.certificateExpiresIn())}</p>
            <p class="small">@if(model.isCertificateExpiringSoon())until expiry. Renew it soon.@else until expiry@endif</p>
        @endif
    </div>
</section>
