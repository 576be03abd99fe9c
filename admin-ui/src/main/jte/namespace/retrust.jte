@import io.rollcall.server.admin.namespace.TrustPages
@param TrustPages.Update model
<div class="page">
<section class="card narrow trust">
    <h1>Change what ${model.name()} trusts</h1>
    @if(!model.refusal().isEmpty())<p class="refusal wrap" role="alert">${model.refusal()}</p>@endif
    <form class="form" method="post" autocomplete="off">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="shown_values" value="${model.shown()}">
        <p class="muted">A pasted file replaces the stored one as a whole. The other files stay.</p>
        @template.namespace.trustfields(form = model.trust(), refusal = model.refusal())
        <button class="button primary" type="submit">Save trust</button>
    </form>
    <p><a href="/namespaces/${model.name()}/settings">Cancel</a></p>
</section>
</div>
