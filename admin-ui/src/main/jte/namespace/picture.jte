@import io.rollcall.protocol.NodeState
@import io.rollcall.server.admin.namespace.NamespaceModel
@import java.util.List
@import java.util.Map
@param NamespaceModel model
!{var summary = model.summary();}
!{var ring = model.ring();}
@if(model.total() > 0 && ring.isPresent())
<section class="card picture" aria-labelledby="h-picture">
    <h2 id="h-picture">Cluster</h2>
    <p class="sr">${summary.leader().map(leader -> "Node " + leader.nodeId() + " is the leader").orElse("No leader")}; ${summary.cluster().ready()} of ${summary.cluster().expected()} ready. The node table lists all nodes.</p>
    @template.part.ring(ring = ring.get(), namespace = summary.name())
    <p class="legend">
        @if(ring.get().leader().isPresent())<span><span class="leader" aria-hidden="true">★</span>leader</span>@endif
        @for(var state : NodeState.values())@if(summary.cluster().count(state) > 0)@template.part.state(state = state.label())@endif@endfor
        @for(var line : List.of(Map.entry("agrees", "report agrees"), Map.entry("differs", "report differs"), Map.entry("refused", "report refused"), Map.entry("unreported", "follower")))
        @if(ring.get().hasLine(line.getKey()))<span><svg class="line" viewBox="0 0 18 12" aria-hidden="true"><path class="spoke ${line.getKey()}" d="M0 6h18"/></svg>${line.getValue()}</span>@endif
        @endfor
    </p>
</section>
@elseif(model.total() > 0)
@template.fleet.map(title = "Cluster map", single = true)
@endif
