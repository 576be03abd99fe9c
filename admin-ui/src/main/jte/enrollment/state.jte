@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.tenant.change.Revocation
@param String label
@param boolean isValid
@param Revocation revocation
@template.part.status(style = revocation != null ? "failed" : isValid ? "active" : "none", label = label)
@if(revocation != null)
    <span class="small" title="${Formats.timestamp(revocation.at())}">by
        ${revocation.by()}@if(!revocation.reason().isEmpty()): ${revocation.reason()}@endif</span>
@endif
