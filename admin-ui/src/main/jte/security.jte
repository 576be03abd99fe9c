@import io.rollcall.text.Durations
@import io.rollcall.server.admin.event.EventsModel
@import io.rollcall.server.admin.web.CertificateLinks
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.security.SecurityModel
@import java.time.Duration
@param SecurityModel model
<div class="page">
<h1>Security</h1>
<section class="card" aria-labelledby="h-certificates" data-testid="certificates">
    <h2 id="h-certificates">Expiring certificates</h2>
    !{var expiring = model.expiring();}
    @if(expiring.isEmpty())
    <p class="muted">${model.access().canViewAll() ? "No certificate of the gateway or of a CA"
                : "No CA certificate of your namespaces"} expires soon.@if(!model.credentials().isEmpty()) The first one
        expires in ${Durations.describe(Duration.between(model.now(), model.credentials().get(0).expiresAt()))}.@endif
    </p>
    @else
    <table class="table stack">
        <thead><tr><th scope="col">Used by</th><th scope="col">Subject</th><th scope="col">Expires</th></tr></thead>
        <tbody>
        @for(var certificate : expiring.stream().limit(SecurityModel.MAX_EXPIRING).toList())
        !{var remaining = Duration.between(model.now(), certificate.expiresAt());}
        <tr>
<th scope="row" class="wrap">@if(certificate.namespace().isEmpty())gateway@else<a
        href="/namespaces/${certificate.namespace()}">${certificate.namespace()}</a>@endif</th>
<td data-label="Subject" class="wrap" title="Serial number ${certificate.serial()}">${certificate.subject()}</td>
<td data-label="Expires" class="num">
    <time datetime="${certificate.expiresAt().toString()}" title="${Formats.timestamp(certificate.expiresAt())}">
        @if(remaining.isNegative())
            <span class="sign problem">expired ${Durations.describe(remaining.negated())} ago</span>
        @else
            <span class="sign warning"><span aria-hidden="true">△</span> in ${Durations.describe(remaining)}</span>
        @endif
    </time>
</td>
        </tr>
        @endfor
        </tbody>
    </table>
    @if(expiring.size() > SecurityModel.MAX_EXPIRING)
    <p class="small">${Formats.number(expiring.size() - SecurityModel.MAX_EXPIRING)} more expire soon after these.</p>
    @endif
    @endif
</section>
<section class="card" aria-labelledby="h-blocked" data-testid="blocked">
    <h2 id="h-blocked">Blocked certificates</h2>
    @if(model.blocks().isEmpty())
        <p class="muted">No blocked certificates. A blocked certificate is refused as if its CA had revoked it.</p>
    @else
        @template.part.blocks(blocks = model.blocks(), access = model.access())
    @endif
    <p class="small">In a managed namespace, the next renewal would undo a block.
        Revoke the identity on the namespace's Nodes tab instead.</p>
    @if(model.mayBlock())<p class="actions"><a class="button" href="/certificates/block">Block a certificate…</a></p>
    @endif
</section>
<section class="card" aria-labelledby="h-refused" data-testid="refused">
    <h2 id="h-refused">${model.access().canViewAll() ? "Refusals since startup" : "Recent refusals"}</h2>
    @if(model.refused().isEmpty())
        <p class="muted">No refusals. When the gateway refuses a caller, the reason and a suggested fix appear here.</p>
    @else
    <table class="table stack refusals">
        <thead><tr><th scope="col">Reason</th><th scope="col" class="right">Count</th><th scope="col">Suggested fix</th>
                <th scope="col">Recent callers</th></tr></thead>
        <tbody>
        @for(var row : model.refused())
        <tr data-reason="${row.reason().reason()}">
<th scope="row"><a id="reason-${row.reason().reason()}"
        href="/events?reason=${row.reason().reason()}"><code>${row.reason().reason()}</code></a></th>
<td data-label="Count" class="right num">${Formats.number(row.reason().count())}</td>
<td data-label="Suggested fix" class="wrap">@for(var remedy : row.remedies())<p>@template.part.advice(text = remedy)</p>
@endfor</td>
<td data-label="Recent callers" class="wrap">
    @if(row.latest().isEmpty())<span class="muted">no recent events</span>@endif
    <ul class="callers">
        @for(var event : row.latest())
            !{String caller = EventsModel.caller(event);}
            <li>
                @if(event.isCallerUnverified())<span class="muted">claims to be</span>@endif
                <a href="${event.path()}">${event.request().caller().isEmpty() ? "unknown" : caller}</a>
                !{var ago = Durations.ago(event.time(), model.now());}
                <span class="mono">${event.request().host()}</span> <span class="muted">${ago}</span>
                @if(model.mayBlock(event))
                    <a href="${CertificateLinks.block(caller, event.request().certificate())}">Block certificate…</a>
                @endif
            </li>
        @endfor
    </ul>
</td>
        </tr>
        @endfor
        </tbody>
    </table>
    @endif
</section>
<section class="card" aria-labelledby="h-reloads" data-testid="reloads">
    <h2 id="h-reloads">Reloaded files</h2>
    @if(model.reloads().isEmpty())
        <p class="muted">No reloads since the gateway started. Certificates, keys, trust bundles and the configuration
            are reloaded when they change, or on SIGHUP.</p>
    @else
    <ul class="event-list">
        @for(var event : model.reloads())
        <li>@template.part.ago(time = event.time(), now = model.now())
            <span>@template.part.status(style = event.failure().reason().isEmpty() ? "active" : "failed",
                    label = event.failure().reason().isEmpty() ? "reloaded" : "failed")
                <a href="${event.path()}">${event.namespace().isEmpty() ? "gateway" : event.namespace()}:
                    ${event.details().descriptions().get(0)}</a>@if(!event.details().message().isEmpty())
                <span class="muted">${event.details().message()}</span>@endif</span></li>
        @endfor
    </ul>
    @endif
</section>
@if(model.backup().isPresent())@template.part.backups(backup = model.backup().get())@endif
</div>
