@import io.rollcall.protocol.NodeState
@import io.rollcall.server.admin.web.Formats
@import java.util.function.ToIntFunction
@param ToIntFunction<NodeState> counts
<span class="counts">@for(var state
            : NodeState.values())@if(counts.applyAsInt(state) > 0)@template.part.state(state = state.label(),
            count = Formats.number(counts.applyAsInt(state))) @endif@endfor</span>
