@import io.rollcall.server.admin.namespaces.NamespaceModel
@import io.rollcall.server.admin.page.Formats
@import io.rollcall.server.admin.nodes.NodeFilter.State
@import java.time.Duration
@import java.util.List
@param NamespaceModel model
!{var summary = model.summary();}
<div class="page">
<section class="summary-line" aria-label="State">
    <p data-testid="leader" data-leader="${summary.leader().map(current -> Integer.toString(current.nodeId())).orElse("")}">
        @if(summary.leader().isPresent())
            !{var leader = summary.leader().get();}
            <a class="leader" id="leader" href="/namespaces/${summary.name()}/nodes/${leader.nodeId()}" title="${leader.address()}"><span aria-hidden="true">★</span> ${"node " + leader.nodeId()}</a>
            <span class="small">@if(summary.term() == 0)No term reported@else Term ${Formats.number(summary.term())}@endif, leader for ${Formats.duration(Duration.between(leader.since(), model.now()).withNanos(0))}</span>
        @else
            <strong>No leader reported</strong>
            @if(summary.term() > 0)<span class="small">Last term: ${Formats.number(summary.term())}</span>@endif
        @endif
    </p>
    <p data-testid="members">
        @template.part.counts(active = summary.active(), suspected = summary.suspected(), failed = summary.failed())
        @if(model.notReady() > 0)<span class="tag">${Formats.number(model.notReady())} not ready</span>@endif
        @for(var state : List.of(State.OFFLINE, State.OUTDATED))
        !{long count = model.nodes().count(state);}
        @if(count > 0)<a class="small" id="show-${state.label()}" href="?state=${state.label()}">${Formats.number(count)} ${state.label()}</a>@endif
        @endfor
    </p>
    <p class="small" data-testid="epoch">Epoch ${Formats.number(summary.epoch())}, ${model.bootstrapLabel()}. Bootstrap policy: <span class="nowrap">${summary.bootstrapPolicy()}</span></p>
</section>
@if(!summary.issues().isEmpty())
<section class="card" aria-labelledby="h-attention" data-testid="attention">
    <h2 class="sr" id="h-attention">Needs attention</h2>
    <ul class="alerts">
        @for(var issue : summary.issues())
            @template.part.issue(issue = issue, now = model.now())
        @endfor
    </ul>
</section>
@endif
</div>
