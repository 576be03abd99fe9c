@import io.rollcall.server.admin.view.Diagnosis.Problem
@import java.time.Instant
@param Problem problem
@param Instant now
<div class="refused" data-testid="problem">
    <p>${problem.summary()}</p>
    @if(problem.refusal().isPresent())
    !{var refusal = problem.refusal().get();}
    <p class="message"><code>${refusal.reason()}</code>, @template.part.ago(time = refusal.time(), now = now)@if(!refusal.address().isEmpty()) from <span class="mono">${refusal.address()}</span>@endif</p>
    @if(!refusal.verified())<p class="message"><strong>Unverified:</strong> the handshake failed, so the client may not be this node. To confirm the cause, run <code>rollcall doctor</code> on the node.</p>@endif
    @endif
    <p class="remedy"><strong>Suggested fix:</strong> ${problem.remedy()}</p>
</div>
