@import io.rollcall.server.admin.namespaces.NamespaceModel
@import io.rollcall.server.admin.page.Formats
@import java.time.Duration
@param NamespaceModel model
!{var summary = model.summary();}
<div class="page">
<div class="heading">
    <h1 class="title">${summary.name()}@if(model.isManaged()) <span class="tag">managed</span>@endif</h1>
    <div class="actions">
        @if(model.isManaged())<a class="button" id="enrollment" href="/namespaces/${summary.name()}/enrollment">Enrollment</a>@endif
        <a class="button" id="settings" href="/namespaces/${summary.name()}/settings">Settings</a>
        @if(model.mayReset() && (summary.term() > 0 || summary.leader().isPresent()))<a class="button" id="clear-leader" href="/namespaces/${summary.name()}/clear-leader">Clear leader…</a>@endif
      @template.part.action(href = "/namespaces/" + summary.name() + "/reset", name = "Reset bootstrap…", isAllowed = model.mayReset(), namespace = summary.name())
    </div>
</div>
<section class="tiles" aria-label="State">
    <div class="card tile" data-testid="leader" data-leader="${summary.leader().map(current -> Integer.toString(current.nodeId())).orElse("")}">
        <h2>Leader</h2>
        @if(summary.leader().isPresent())
            !{var leader = summary.leader().get();}
            <p class="big leader"><span aria-hidden="true">★</span> ${"node " + leader.nodeId()}</p>
            <p class="small">@if(summary.term() == 0)No term reported@else Term ${Formats.number(summary.term())}@endif, leader for ${Formats.duration(Duration.between(leader.since(), model.now()).withNanos(0))}</p>
            <p class="small mono">${leader.address()}</p>
        @else
            <p class="big muted">none</p>
            <p class="small">@if(summary.term() == 0)No leader reported@else Last term: ${Formats.number(summary.term())}@endif</p>
        @endif
    </div>
    <div class="card tile wide" data-testid="members">
        <h2>Nodes</h2>
        <p class="big num">${Formats.number(model.total())}@if(model.notReady() > 0) <span class="tag">${Formats.number(model.notReady())} not ready</span>@endif</p>
        @template.part.counts(active = summary.active(), suspected = summary.suspected(), failed = summary.failed())
        @template.part.bar(active = summary.active(), suspected = summary.suspected(), failed = summary.failed())
    </div>
    <div class="card tile" data-testid="lease">
        <h2>Node timeout</h2>
        <p class="big">${Formats.duration(model.detail().nodeTimeout())}</p>
        <p class="small">Heartbeat every ${Formats.duration(model.detail().heartbeatInterval())}</p>
    </div>
    <div class="card tile" data-testid="revision-tile">
        <h2>Revision</h2>
        <p class="big num">${Formats.number(summary.revision())}</p>
        <p class="small">Epoch ${Formats.number(summary.epoch())}, ${model.bootstrapLabel()}</p>
        <p class="small">Bootstrap policy: <span class="nowrap">${summary.bootstrapPolicy()}</span></p>
    </div>
</section>
@if(!summary.issues().isEmpty())
<section class="card" aria-labelledby="h-attention" data-testid="attention">
    <h2 id="h-attention">Needs attention</h2>
    <ul class="alerts">
        @for(var issue : summary.issues())
            @template.part.issue(issue = issue, now = model.now())
        @endfor
    </ul>
</section>
@endif
</div>
