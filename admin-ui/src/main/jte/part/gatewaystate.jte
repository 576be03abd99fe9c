@import io.rollcall.server.admin.view.GatewayState
@param GatewayState state
@if(state == GatewayState.RUNNING)@template.part.status(style = "active", label = "running")
@elseif(state == GatewayState.STOPPED)@template.part.status(style = "none", label = "stopped")
@else@template.part.status(style = "failed", label = "lost")@endif
