@import io.rollcall.adminui.nodes.NodeProblem
@import java.time.Instant
@param NodeProblem problem
@param Instant now
<div class="refused" data-testid="problem">
    <p>${problem.summary()}</p>
    @if(problem.event().isPresent())
    !{var event = problem.event().get();}
    <p class="message"><a href="${event.path()}">@if(event.cause().isEmpty())Event@else<code>${event.cause()}</code>@endif</a>, @template.part.ago(time = event.time(), now = now)@if(!event.address().isEmpty()) from <span class="mono">${event.address()}</span>@endif</p>
    @endif
    <p class="remedy"><strong>Suggested fix:</strong> ${problem.remedy()}</p>
</div>
