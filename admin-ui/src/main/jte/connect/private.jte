@import io.rollcall.server.admin.jointoken.connect.PrivateSection
@param PrivateSection model
<%-- The visible controls of this form are in connect/form.jte. They are part of the refreshed content, because they
     appear or disappear when the user selects another namespace. --%>
<form id="create-token" method="post" action="/connect" data-location="${model.location()}" hidden>
    @template.part.form(csrf = model.csrf())</form>
@if(!model.refusal().isEmpty())<p class="refusal" role="alert">${model.refusal()}</p>@endif
@if(!model.command().isEmpty())
<section class="card join-command" aria-labelledby="h-command" data-testid="command">
    <h2 id="h-command">1. Run this command on the node</h2>
    @template.part.command(text = model.command())
    <p><strong>Copy it now. It contains a secret, and will not be shown again.</strong>
        <span class="muted">It gives the token to the programs that you start in that shell.</span></p>
</section>
@endif
