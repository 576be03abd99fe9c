@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.web.Formats
@param NamespaceModel model
!{var summary = model.summary();}
!{var differing = model.differingClaims();}
<div class="column">
    @if(!differing.rows().isEmpty())
    <section class="card" aria-labelledby="h-claims" data-testid="claims">
        <h2 id="h-claims">Differing leader reports</h2>
        <ul class="event-list">
            @for(var row : differing.rows())
            <li>@template.part.ago(time = row.claim().at(), now = model.now())
                <span><a href="/namespaces/${summary.name()}/nodes/${row.node()}"
                    >node ${row.node()}</a> reported @template.part.claim(claim = row.claim())</span></li>
            @endfor
        </ul>
        @if(differing.more() > 0)
            <p class="small">Showing ${differing.rows().size()} of
                ${Formats.number(differing.rows().size() + differing.more())} nodes.</p>
        @endif
    </section>
    @endif
    <section class="card" aria-labelledby="h-changes" data-testid="changes">
        <h2 id="h-changes">Recent changes</h2>
        @template.part.eventlist(events = model.changes(), now = model.now())
        <p class="small"><a href="/namespaces/${summary.name()}/events">View all events</a></p>
    </section>
    <details class="card" id="quotas" open="${model.nearlyFullQuotas() > 0}" data-testid="quotas">
        <summary id="quotas-summary"><h2>Quotas</h2>
            @if(model.nearlyFullQuotas() > 0)<span class="sign warning">${model.nearlyFullQuotas()} nearly
                full</span>@else<span class="muted">within limits</span>@endif</summary>
        @template.part.quotas(quotas = model.quotas())
        <p class="small"><a href="/namespaces/${summary.name()}/settings">View all quotas</a></p>
    </details>
</div>
