@import io.rollcall.server.admin.account.AccountsPage
@param AccountsPage.Reduced model
<div class="page">
<h1 class="wrap">${model.title()}</h1>
@if(model.password() != null)
    @template.part.issued(issued = model.password(), title = "One-time password for",
            note = "It expires in 24 hours. The user must change it at the next sign-in.")
@endif
@if(!model.credentials().isEmpty())
<section class="card narrow">
    <h2>Remaining credentials</h2>
    <p><strong>These credentials keep working.</strong> Either ${model.user()} may have created
        them, or they are tokens of a team or namespace in which ${model.user()} has or had a role.
        Revoke those that ${model.user()} may still hold. This list will not be shown again.</p>
    @template.part.credentials(credentials = model.credentials())
    <p class="small">Kubernetes rules and external CAs that ${model.user()} added also keep working.
        Look for them in <a href="/events" target="_blank">Events</a>.</p>
</section>
@endif
<p><a href="/accounts">All accounts</a></p>
</div>
