@import io.rollcall.server.admin.page.Formats
@param int active
@param int suspected
@param int failed
@param boolean all = true
<span class="counts">
@if(all || active > 0)
<span class="state active" data-testid="active"><svg viewBox="0 0 12 12" aria-hidden="true"><circle cx="6" cy="6" r="4.5"/></svg><span class="num">${Formats.number(active)}</span> active</span>
@endif
@if(all || suspected > 0)
<span class="state ${suspected == 0 ? "none" : "suspected"}" data-testid="suspected"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M6 1l5.5 10H.5z"/></svg><span class="num">${Formats.number(suspected)}</span> suspected</span>
@endif
@if(all || failed > 0)
<span class="state ${failed == 0 ? "none" : "failed"}" data-testid="failed"><svg class="cross" viewBox="0 0 12 12" aria-hidden="true"><path d="M2 2l8 8M10 2l-8 8"/></svg><span class="num">${Formats.number(failed)}</span> failed</span>
@endif
</span>
