@import io.rollcall.server.admin.namespace.CreateNamespacePage
@param CreateNamespacePage.Model model
!{var form = model.form();}
<div class="page">
<section class="card narrow">
    <h1>Create a namespace</h1>
    @if(!form.refusal().isEmpty())<p class="refusal" role="alert">${form.refusal()}</p>@endif
    @if(!model.obstacle().isEmpty())
    <p data-testid="obstacle">${model.obstacle()}</p>
    @else
    <p class="muted">A namespace holds the nodes of one cluster. The gateway creates a CA for it, and issues and renews
        the nodes' credentials.</p>
    <form class="form" method="post">
        @template.part.form(csrf = model.csrf())
        @template.part.field(name = "name", label = "Name", value = model.name(), hint = model.nameHint(),
                isRequired = true)
        @template.namespace.initial(form = form)
        <button class="button primary" type="submit">Create namespace</button>
    </form>
    @endif
    @if(model.isCentral())
    <p><a id="external" href="/create-namespace/external">Use your own CA and token issuer instead</a></p>
    @endif
    <p><a href="/namespaces">Cancel</a></p>
</section>
</div>
