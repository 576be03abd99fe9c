@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.tenant.change.Revocation
@param String label
@param boolean isValid
@param Revocation revocation
@if(revocation != null)<span class="state failed"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M2 2l8 8M10 2l-8 8"/></svg>${label}</span> <span class="small" title="${Formats.timestamp(revocation.at())}">by ${revocation.by()}@if(!revocation.reason().isEmpty()): ${revocation.reason()}@endif</span>@elseif(isValid)<span class="state active"><svg viewBox="0 0 12 12" aria-hidden="true"><circle cx="6" cy="6" r="4.5"/></svg>${label}</span>@else<span class="state none"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M1.5 5h9v2h-9z"/></svg>${label}</span>@endif
