@import io.rollcall.server.admin.view.Diagnosis.Problem
@import java.time.Instant
@param Problem problem
@param Instant now
<div class="refused" data-testid="problem">
    <p>${problem.summary()}</p>
    @if(problem.refusal().isPresent())
    !{var refusal = problem.refusal().get();}
    <p class="message"><code>${refusal.reason()}</code>,
        @template.part.ago(time = refusal.time(), now = now)@if(!refusal.address().isEmpty()) from
        <span class="mono">${refusal.address()}</span>@endif</p>
    @if(!refusal.verified())
        <p class="message"><strong>Unverified:</strong> the handshake failed, so the client may
            not be this node. To confirm the cause, run <code class="command">rollcall doctor --credentials DIR</code>
            on the node, with its credentials directory.</p>
    @endif
    @endif
    <p class="remedy"><strong>Suggested fix:</strong> @template.part.advice(text = problem.remedy())</p>
</div>
