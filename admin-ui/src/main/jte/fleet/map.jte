@import io.rollcall.protocol.NodeState
@param String title
@param boolean single = false
<section class="card" aria-labelledby="h-fleet" data-testid="fleet">
    <div class="fleet-head">
        <h2 id="h-fleet">${title}</h2>
        <p class="fleet-at" id="fleet-at" data-testid="fleet-at"></p>
        <p class="legend" id="fleet-legend">
            <span class="state leader"><svg viewBox="-6 -6 12 12" aria-hidden="true">
                    <path d="M0-6l1.6 3.9 4.1.3-3.2 2.7 1 4L0 2.7l-3.5 2.2 1-4-3.2-2.7 4.1-.3z"/></svg>leader</span>
            @for(var state : NodeState.values())@template.part.state(state = state.label())@endfor
        </p>
    </div>
    <ul class="fleet${single ? " single" : ""}" id="fleet"></ul>
    <p class="small" id="fleet-more" hidden><a href="/namespaces"></a></p>
</section>
