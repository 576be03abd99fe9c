@import io.rollcall.server.admin.view.GatewayState
@param GatewayState state
@if(state == GatewayState.RUNNING)<span class="state active"><svg viewBox="0 0 12 12" aria-hidden="true"><circle cx="6" cy="6" r="4.5"/></svg>running</span>@elseif(state == GatewayState.STOPPED)<span class="state none"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M2 2h8v8H2z"/></svg>stopped</span>@else<span class="state failed"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M2 2l8 8M10 2l-8 8"/></svg>lost</span>@endif
