@import io.rollcall.server.admin.view.QuotaReport
@import io.rollcall.server.admin.web.Formats
@import java.util.List
@param List<QuotaReport> quotas
<dl class="quotas">
    @for(var quota : quotas)
    @if(quota.used().isPresent())
    !{long used = quota.used().getAsLong();}
    <dt title="${quota.setting()}">${quota.resource()}</dt>
    <dd>${Formats.amount(used, quota.isBytes())} of ${Formats.amount(quota.limit(), quota.isBytes())}</dd>
    <svg class="fill ${quota.percentUsed() == 100 ? "full" : quota.isNearlyFull() ? "near" : ""}"
        viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true"><rect width="100" height="1"/>
        <rect width="${quota.percentUsed()}" height="1"/></svg>
    @endif
    @endfor
</dl>
