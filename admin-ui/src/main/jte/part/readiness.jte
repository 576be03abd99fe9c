@import io.rollcall.server.admin.view.NodeReadiness
@param NodeReadiness readiness
@if(readiness.waiting().isPresent()) <span class="tag">${readiness.waiting().get().label()}</span>@endif@if(!readiness.leaderEligible()) <span class="tag nowrap">not leader-eligible</span>@endif