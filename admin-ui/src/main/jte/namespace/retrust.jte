@import io.rollcall.server.admin.namespace.TrustPages
@param TrustPages.Update model
<div class="page">
<section class="card narrow trust">
    <h1>Change what ${model.name()} trusts</h1>
    @if(!model.refusal().isEmpty())<p class="refusal wrap" role="alert">${model.refusal()}</p>@endif
    <form class="form" method="post">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="version" value="${model.version()}">
        @if(model.asksForForce())
        @template.part.field(name = "force-replace", label = "force-replace", value = "",
                hint = "To apply this update anyway, enter the ID from the message above.")
        @endif
        <p class="muted">A pasted file replaces the stored one as a whole. The other files stay.</p>
        @template.namespace.trustfields(form = model.trust())
        <button class="button primary" type="submit">Save trust</button>
    </form>
    <p><a href="/namespaces/${model.name()}/settings">Cancel</a></p>
</section>
</div>
