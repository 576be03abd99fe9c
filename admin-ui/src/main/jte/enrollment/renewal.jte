@import io.rollcall.server.admin.view.IdentityRow
@import java.time.Instant
@param IdentityRow row
@param Instant now
<span class="nowrap">@template.part.ago(time = row.identity().renewedAt(), now = now)@if(!row.isRenewalExact())
    <span class="muted" title="The last renewal can be up to ten minutes more recent">or later</span>@endif</span>
