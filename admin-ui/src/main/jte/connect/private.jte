@import io.rollcall.server.admin.connect.PrivateSection
@param PrivateSection model
<%-- The controls of this form are in connect/form.jte, because a refresh shows or hides them when the user selects another namespace. --%>
<form id="create-token" method="post" action="/connect" data-location="${model.location()}" hidden><input type="hidden" name="csrf" value="${model.csrf()}"></form>
@if(!model.refusal().isEmpty())<p class="refusal" role="alert">${model.refusal()}</p>@endif
@if(!model.command().isEmpty())
<section class="card join-command" aria-labelledby="h-command" data-testid="command">
    <h2 id="h-command">Run this command on the node</h2>
    @template.part.command(text = model.command())
    <p><strong>Copy it now. It contains a secret, and will not be shown again.</strong> <span class="muted">The command creates a key on the node, and stores the credentials in the directory.</span></p>
</section>
@endif
