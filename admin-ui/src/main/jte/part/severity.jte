@import io.rollcall.server.registry.advice.Severity
@param Severity severity
@if(severity == Severity.PROBLEM)
    <span class="sign problem"><span aria-hidden="true">!</span><span class="sr">Problem:</span></span>
@else
    <span class="sign warning"><span aria-hidden="true">△</span><span class="sr">Warning:</span></span>
@endif
