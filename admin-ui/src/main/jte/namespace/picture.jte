@import io.rollcall.protocol.NodeState
@import io.rollcall.server.admin.namespace.NamespaceModel
@param NamespaceModel model
!{var summary = model.summary();}
!{var ring = model.ring();}
@if(model.total() > 0 && ring.isPresent())
<section class="card picture" aria-labelledby="h-picture">
    <h2 id="h-picture">Cluster</h2>
    <p class="sr">${summary.leader().map(leader -> "Node " + leader.nodeId() + " is the leader").orElse("No leader")};
        ${summary.cluster().ready()} of ${summary.cluster().expected()} ready. The node table lists all nodes.</p>
    @template.part.ring(ring = ring.get(), namespace = summary.name())
    <p class="legend">
        @if(ring.get().leader().isPresent())<span><span class="leader" aria-hidden="true">★</span>leader</span>@endif
        @for(var state : NodeState.values())
            @if(summary.cluster().count(state) > 0)@template.part.state(state = state.label())@endif
        @endfor
        @if(ring.get().marks().stream().anyMatch(mark -> mark.reportDiffers()))
            <span><svg viewBox="-6 -6 12 12"
                    aria-hidden="true"><circle class="differs" r="5"/></svg>leader report differs</span>
        @endif
    </p>
</section>
@elseif(model.total() > 0)
@template.fleet.map(title = "Cluster map", single = true)
@endif
