@import io.rollcall.text.Durations
@import io.rollcall.server.admin.overview.Footer
@import io.rollcall.server.admin.web.Formats
@param Footer model
<p class="foot">Nodes connect to <span class="mono">${model.gateway().address()}</span>.@if(model.history().excludedNamespaces() > 0) ${Formats.count(model.history().excludedNamespaces(), "namespace has", "namespaces have")} no charts because the memory limit has been reached.@endif</p>
<details class="foot" id="gateway-details">
    <summary id="gateway-details-summary">Details</summary>
    <p>Uptime: ${Durations.describe(model.gateway().uptime())}. Charts cover the last hour and reset on restart, except for the leader history.@if(model.history().bytes() > 0) History memory: ${Formats.number(model.usedMemoryMib())} of ${Formats.number(model.maxMemoryMib())} MiB.@endif</p>
</details>
