@import io.rollcall.server.admin.namespace.TrustPages
@param TrustPages.Creation model
!{var refusal = model.settings().refusal();}
<div class="page">
<section class="card narrow trust">
    <h1>Create a namespace with your own CA</h1>
    @if(!refusal.isEmpty())<p class="refusal wrap" role="alert">${refusal}</p>@endif
    <p class="muted">
        Your CA issues the nodes' certificates, and your issuer signs their tokens. Each certificate must name this
        gateway's trust domain, as in <code>spiffe://${model.trustDomain()}/ns/NAME/node/1</code>.
    </p>
    <form class="form" method="post">
        @template.part.form(csrf = model.csrf())
        @template.part.field(name = "name", label = "Name", value = model.name(), isRequired = true,
                hint = "Lowercase letters, digits and hyphens, such as orders-raft")
        @template.namespace.trustfields(form = model.trust(), refusal = model.settings().refusal())
        @template.namespace.initial(form = model.settings())
        <button class="button primary" type="submit">Create namespace</button>
    </form>
    <p><a href="/namespaces">Cancel</a></p>
</section>
</div>
