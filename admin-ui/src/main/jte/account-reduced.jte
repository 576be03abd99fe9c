@import io.rollcall.server.admin.account.AccountsPage
@param AccountsPage.Reduced model
<div class="page">
<h1 class="wrap">${model.title()}</h1>
<section class="card narrow">
    <h2>Remaining credentials</h2>
    <p><strong>These credentials keep working.</strong> Either ${model.user()} may have created them, or they are tokens of a team or namespace in which ${model.user()} has lost a role. Revoke those that ${model.user()} may still hold. This list will not be shown again.</p>
    @template.part.credentials(credentials = model.credentials())
    <p class="small">Nodes, accounts and Kubernetes rules that ${model.user()} added also keep working. Look for them in <a href="/events" target="_blank">Events</a>.</p>
    <p><a href="/accounts">All accounts</a></p>
</section>
</div>
