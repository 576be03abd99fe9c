@import io.rollcall.server.admin.namespace.CreateNamespacePage
@import io.rollcall.server.base.config.NamespaceKey
@param CreateNamespacePage.Model model
!{var form = model.form();}
<div class="page">
<section class="card narrow">
    <h1>Create a namespace</h1>
    @if(!form.refusal().isEmpty())<p class="refusal" role="alert">${form.refusal()}</p>@endif
    @if(!model.obstacle().isEmpty())
    <p data-testid="obstacle">${model.obstacle()}</p>
    @else
    <p class="muted">A namespace holds the nodes of one cluster. The gateway creates a CA for it, and issues and renews the nodes' credentials.</p>
    <form class="form" method="post">
        @template.part.form(csrf = model.csrf())
        @template.part.field(name = "name", label = "Name", value = model.name(), hint = model.nameHint(), isRequired = true)
        @template.namespace.policy(form = form)
        <details class="options" id="more-settings" open="${form.keys().stream().anyMatch(key -> !key.equals(NamespaceKey.BOOTSTRAP_POLICY) && form.isInUse(key))}">
            <summary>More settings</summary>
            @template.namespace.fields(form = form, isNew = true)
        </details>
        <button class="button primary" type="submit">Create namespace</button>
    </form>
    @endif
    <p><a href="/namespaces">Cancel</a></p>
</section>
</div>
