@import io.rollcall.adminui.connect.JoinStep
@import io.rollcall.adminui.connect.JoinStep.State
@import io.rollcall.adminui.page.Parameters
@import java.time.Instant
@import java.util.List
@param List<JoinStep> steps
@param Instant now
<ol class="steps" data-testid="steps">
@for(var step : steps)
    <li data-state="${Parameters.enumValue(step.state())}"><span class="tick" aria-hidden="true">${step.state() == State.DONE ? "✓" : step.state() == State.FAILED ? "✕" : ""}</span><div><p class="name">${step.name()}<span class="sr">: ${Parameters.enumValue(step.state())}</span></p>@if(!step.detail().isEmpty())<p class="small">${step.detail()}</p>@endif@if(step.problem().isPresent())@template.part.problem(problem = step.problem().get(), now = now)@endif</div></li>
@endfor
</ol>
