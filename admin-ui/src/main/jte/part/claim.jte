@import io.rollcall.server.admin.ConsoleBackend.LeaderClaim
@import io.rollcall.server.admin.page.Formats
@param LeaderClaim claim
node ${claim.leader()}@if(claim.term() > 0), term ${Formats.number(claim.term())}@endif@if(!claim.refusal().isEmpty())<span class="muted">, refused: ${claim.refusal()}</span>@endif