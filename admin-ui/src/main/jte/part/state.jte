@import io.rollcall.server.registry.NodeStatus
@param NodeStatus state
@if(state == NodeStatus.ACTIVE)<span class="state active"><svg viewBox="0 0 12 12" aria-hidden="true"><circle cx="6" cy="6" r="4.5"/></svg>active</span>@elseif(state == NodeStatus.SUSPECTED)<span class="state suspected"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M6 1l5.5 10H.5z"/></svg>suspected</span>@else<span class="state failed"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M2 2l8 8M10 2l-8 8"/></svg>failed</span>@endif
