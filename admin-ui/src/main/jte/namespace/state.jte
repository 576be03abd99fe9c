@import io.rollcall.text.Durations
@import io.rollcall.protocol.NodeState
@import io.rollcall.server.admin.namespace.NamespaceModel
@import io.rollcall.server.admin.node.NodeFilter.State
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.IssueRow
@import java.time.Duration
@import java.util.List
@param NamespaceModel model
!{var summary = model.summary();}
<div class="page">
<section class="summary-line" aria-label="State">
    <p class="verdict${summary.mute().isPresent() && summary.areFaultsMuted() ? " is-muted" : ""}">
        @template.part.health(cluster = summary.cluster())@if(!summary.cluster().software().isEmpty())
        <span class="tag" data-testid="software">${summary.cluster().software()}</span>@endif</p>
    <p data-testid="leader" data-leader="${summary.leader().map(current -> Integer.toString(current.nodeId()))
            .orElse("")}">
        @if(summary.leader().isPresent())
            !{var leader = summary.leader().get();}
            <a class="leader" id="leader" href="/namespaces/${summary.name()}/nodes/${leader.nodeId()}"
                title="${leader.address()}"><span aria-hidden="true">★</span> ${model.leaderLabel()}</a>
            !{String term = summary.term() == 0 ? "No term reported" : "Term " + Formats.number(summary.term());}
            <span class="small">@template.part.word(word = "term", id = "term", content = @`${term}`), leader for
                ${Durations.describe(Duration.between(leader.since(), model.now()).withNanos(0))}</span>
        @else
            <span>No leader reported</span>
            @if(summary.term() > 0)
                <span class="small">@template.part.word(word = "term", id = "term",
                            content = @`Last term: ${Formats.number(summary.term())}`)</span>
            @endif
        @endif
    </p>
    !{long unregistered = model.nodes().count(State.OFFLINE) - summary.cluster().count(NodeState.OFFLINE);}
    <%-- If all nodes are ready, the counts by state would only repeat the verdict's "3 of 3 ready". --%>
    !{boolean showsCounts = summary.cluster().ready() < summary.cluster().total();}
    @if(showsCounts || unregistered > 0 || model.nodes().count(State.OUTDATED) > 0)
    <p data-testid="members">
        @if(showsCounts)@template.part.counts(counts = summary.cluster()::count)@endif
        @if(unregistered > 0)
            <a class="small" id="show-offline"
                href="?state=offline">${Formats.number(unregistered)} offline and not counted</a>
        @endif
        @if(model.nodes().count(State.OUTDATED) > 0)
            <a class="small" id="show-outdated"
                href="?state=outdated">${Formats.number(model.nodes().count(State.OUTDATED))} outdated</a>
        @endif
    </p>
    @endif
    @if(summary.run().isPresent())<p data-testid="run">Run <code>${summary.run().get()}</code></p>@endif
    <p class="small" data-testid="epoch">
        @template.part.word(word = "epoch", id = "epoch", content = @`Epoch ${Formats.number(summary.epoch())}`),
        ${model.bootstrapLabel()}. @template.part.word(word = "policy", id = "policy", content = @`Bootstrap policy`):
        <span class="nowrap">${summary.bootstrapPolicy()}</span></p>
    @if(model.mayMute() && summary.mute().isEmpty())
        <a class="button" id="mute"
            href="/namespaces/${summary.name()}/mute">Mute…</a>
    @endif
</section>
@if(summary.mute().isPresent())
<section class="card mute" aria-label="Mute">
    <p>@template.part.mute(mute = summary.mute().get())</p>
    @if(model.mayMute())
        <div class="actions"><a class="button" id="mute" href="/namespaces/${summary.name()}/mute">Change…</a>
            <a class="button" id="unmute" href="/namespaces/${summary.name()}/unmute">Unmute…</a></div>
    @endif
</section>
@endif
@if(model.idleStatus().isPresent())
    <p class="card" data-testid="throwaway">${model.idleStatus().get()} Its cluster
        raises a health alert only if two nodes claim to lead.</p>
@endif
@if(!summary.issues().isEmpty())
<section class="card attention" aria-labelledby="h-attention" data-testid="attention">
    <h2 class="sr" id="h-attention">Needs attention</h2>
    <ul class="issues">
        @for(var issue : summary.issues())
            @template.part.issue(row = new IssueRow(issue, List.of(summary)), now = model.now())
        @endfor
    </ul>
</section>
@endif
</div>
