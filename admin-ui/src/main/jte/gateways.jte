@import io.rollcall.text.Durations
@import io.rollcall.server.admin.view.GatewayState
@import io.rollcall.server.admin.gateway.GatewaysModel
@import io.rollcall.server.admin.web.Formats
@import java.time.Duration
@param GatewaysModel model
<div class="page">
<h1>Gateways</h1>
<section class="card" aria-labelledby="h-gateways" data-testid="gateways">
    <h2 id="h-gateways">Gateway cluster</h2>
    <p class="muted">Each namespace is owned by one gateway, which handles the namespace's writes and leases.
        The other gateways replicate the owner's changes, serve reads and watches, and take over if the owner fails.
        Lag is the number of etcd changes that a gateway has not applied yet, and is shown only to users with access to
        all namespaces.</p>
    @if(model.cluster().unownedNamespaces().size() > 0)
        <p class="sign warning"><span aria-hidden="true">△</span>
            ${Formats.count(model.cluster().unownedNamespaces().size(), "namespace has", "namespaces have")} no owner.
            Writes wait until a gateway takes over.</p>
    @endif
    @if(!model.cluster().note().isEmpty())
        <p class="sign warning"><span aria-hidden="true">△</span>
            ${model.cluster().note()}.</p>
    @endif
    <table class="table stack">
        <thead><tr><th scope="col">Address</th><th scope="col">State</th><th scope="col" class="right">Owns</th>
                <th scope="col">Console</th><th scope="col">Version</th><th scope="col" class="right">Uptime</th>
                <th scope="col" class="right">Lag</th><th scope="col" class="right">Last seen</th></tr></thead>
        <tbody>
        @for(var member : model.cluster().gateways())
        !{var isRunning = member.state() == GatewayState.RUNNING;}
        <tr data-gateway="${member.id()}" data-state="${member.state().label()}">
<th scope="row"><code>${member.nodeAddress()}</code>@if(member.isSelf()) <span class="muted">this gateway</span>@endif
</th>
<td data-label="State">
    @template.part.gatewaystate(state = member.state())
    @if(!isRunning && model.canDismiss())
        <a class="button copy" id="dismiss-${member.id()}"
            href="/gateways/${member.id()}/dismiss">Dismiss…<span class="sr"> ${member.nodeAddress()}</span></a>
    @endif
    @if(isRunning && !member.problem().isEmpty())
        <p class="sign warning"><span aria-hidden="true">△</span> ${member.problem()}</p>
    @endif
</td>
<td data-label="Owns" class="right num">${isRunning ? Formats.count(member.ownedNamespaces().size(), "namespace",
            "namespaces") : "–"}</td>
<td data-label="Console">
    @if(isRunning)<a href="${member.consoleUrl()}/">${member.consoleUrl()}</a>
    @else<span class="muted">${member.consoleUrl()}</span>@endif
</td>
<td data-label="Version">${member.version()}</td>
<td data-label="Uptime" class="right num">@if(isRunning)<time datetime="${member.startedAt().toString()}"
        title="${Formats.timestamp(member.startedAt())}">${Durations.describe(Duration.between(member.startedAt(),
            model.now()))}</time>@else–@endif</td>
<td data-label="Lag" class="right num">${member.lag().isPresent() ? Formats.number(member.lag().getAsLong()) : "–"}</td>
<td data-label="Last seen" class="right num">@template.part.ago(time = member.reportedAt(), now = model.now())</td>
        </tr>
        @endfor
        </tbody>
    </table>
</section>
</div>
