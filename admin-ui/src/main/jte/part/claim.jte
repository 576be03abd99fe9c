@import io.rollcall.admin.NodeTypes.ClaimView
@import io.rollcall.server.admin.web.Formats
@param ClaimView claim
!{String term = claim.term() > 0 ? ", term " + Formats.number(claim.term()) : "";}
!{String refusal = claim.refusal();}
node ${claim.leaderId()}${term}@if(!refusal.isEmpty())<span class="muted">, refused: ${refusal}</span>@endif