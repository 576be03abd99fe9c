@import io.rollcall.protocol.NodeState
@import io.rollcall.server.admin.web.Formats
@import java.util.function.ToIntFunction
@param ToIntFunction<NodeState> counts
<span class="counts">@for(var state : NodeState.values())!{int count = counts.applyAsInt(state);}@if(
    count > 0)@template.part.state(state = state.label(), count = Formats.number(count)) @endif@endfor</span>
