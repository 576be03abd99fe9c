@import io.rollcall.server.admin.enrollment.IdentityRow
@import java.time.Instant
@param IdentityRow row
@param Instant now
<span class="nowrap">@template.part.ago(time = row.identity().renewedAt(), now = now)@if(!row.isRenewalExact()) <span class="muted">or later</span>@endif</span>
