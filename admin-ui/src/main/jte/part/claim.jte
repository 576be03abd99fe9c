@import io.rollcall.admin.NodeTypes.ClaimView
@import io.rollcall.server.admin.web.Formats
@param ClaimView claim
node ${claim.leaderId()}@if(claim.term() > 0), term ${Formats.number(claim.term())}@endif@if(
    !claim.refusal().isEmpty())<span class="muted">, refused: ${claim.refusal()}</span>@endif