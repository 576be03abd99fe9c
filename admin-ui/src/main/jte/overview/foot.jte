@import io.rollcall.text.Durations
@import io.rollcall.server.admin.overview.GatewayFigures
@import io.rollcall.server.admin.web.Formats
@param GatewayFigures model
!{int excluded = model.history().excludedNamespaces();}
<p class="foot">
    Nodes connect to <span class="mono">${model.gateway().address()}</span>.
    @if(model.latency().isPresent() && !model.isSlow())
    <span data-testid="latency">Latency, p99: ${model.latency().get()}.</span>
    @endif
    @if(model.backup().isPresent() && !model.backupNeedsAttention())
    <span data-testid="backup">
        Last backup${model.backup().get().isClustered() ? " at this gateway" : ""}: ${model.lastBackup()}.
        <a id="show-backups" href="/security#backups">How to back up</a>
    </span>
    @endif
    @if(excluded > 0)
    ${Formats.count(excluded, "namespace has", "namespaces have")} no timeline, because the memory limit is reached.
    @endif
</p>
<details class="foot" id="gateway-details">
    <summary id="gateway-details-summary">Details</summary>
    <p>
        Uptime: ${Durations.describe(model.gateway().uptime())}.
        Timelines cover the last hour, and their node counts reset on restart.
        @if(model.history().bytes() > 0)History memory: ${model.historyMemory()}.@endif
    </p>
</details>
