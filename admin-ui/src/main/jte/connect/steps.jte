@import io.rollcall.server.admin.node.JoinStep
@import java.time.Instant
@import java.util.List
@param List<JoinStep> steps
@param Instant now
<ol class="steps" data-testid="steps">
@for(var step : steps)
    <li data-state="${step.state()}">
        <span class="tick" aria-hidden="true">${step.problem().isPresent() ? "✕" : step.isDone() ? "✓" : ""}</span>
        <div><p class="name">${step.name()}<span class="sr">: ${step.state()}</span></p>
            @if(step.problem().isPresent())@template.part.problem(problem = step.problem().get(), now = now)@endif</div>
    </li>
@endfor
</ol>
