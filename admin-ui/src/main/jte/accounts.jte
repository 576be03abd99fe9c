@import io.rollcall.server.admin.account.AccountsModel
@import io.rollcall.server.admin.account.OidcUserPage
@param AccountsModel model
<div class="page">
<div>
    <h1 class="beside">Accounts</h1>
    <details class="opener" id="new-user" open="${model.isFormOpen()}">
        <summary class="button">Add an account</summary>
        <form class="form" method="post" action="/accounts">
            @if(!model.refusal().isEmpty())<p class="refusal" role="alert">${model.refusal()}</p>@endif
            @template.part.form(csrf = model.csrf())
            <label for="user">Account name</label>
            <input id="user" name="user" value="${model.name()}" autocomplete="off" autocapitalize="none"
                spellcheck="false" maxlength="64" required>
            @template.part.access(access = model.access(), choices = model.choices())
            <button class="button primary" type="submit">Add account</button>
            <p class="small">A one-time password is generated for the new account.</p>
        </form>
    </details>
</div>
@if(model.issued() != null)
    @template.part.issued(issued = model.issued(), title = "One-time password for",
            note = "It expires in 24 hours. The user must change it at the first sign-in.")
@endif
<section class="card" aria-labelledby="h-accounts">
    <h2 id="h-accounts">All accounts</h2>
    <table class="table stack">
        <thead><tr><th scope="col">Account</th><th scope="col">Access</th><th scope="col">Password</th></tr></thead>
        <tbody>
        @for(var account : model.accounts())
            <tr data-user="${account.name()}">
                <th scope="row" class="wrap">
                    <a href="/accounts/${account.name()}">${account.name()}</a>@if(account.name().equals(model.user()))
                    <span class="tag">you</span>@endif</th>
                <td data-label="Access" class="wrap">${account.access().describe()}</td>
                <td data-label="Password">
                    @if(account.hasOneTimePassword())
                        one-time password@if(account.isPasswordExpired(model.now()))
                        <span class="tag">expired</span>@endif
                    @else
                        <span class="muted">set by its owner</span>
                    @endif
                </td>
            </tr>
        @endfor
        @for(var user : model.oidcUsers())
            <tr data-user="${user.user()}">
                <th scope="row" class="wrap"><a href="${OidcUserPage.path(user.user())}">${user.displayName()}</a>
                    <span class="small">${user.user()}</span>@if(user.user().equals(model.user()))
                    <span class="tag">you</span>@endif</th>
                <td data-label="Access" class="wrap">${user.signedIn() ? "signed in"
                            : user.apiTokens() > 0 ? "has a personal token" : "created credentials that still work"}
                </td>
                <td data-label="Password"><span class="muted">OIDC provider</span></td>
            </tr>
        @endfor
        </tbody>
    </table>
</section>
<section class="card" aria-labelledby="h-roles" data-testid="roles">
    <h2 id="h-roles">Roles</h2>
    <table class="table stack">
      <thead><tr><th scope="col">Role</th><th scope="col">Permissions</th></tr></thead>
      <tbody>
        <tr><th scope="row">Viewer</th><td class="wrap">Can read everything about its namespaces, including node
                metadata and events. A role in all namespaces also covers the gateways and their events.</td></tr>
        <tr><th scope="row">Operator</th>
            <td class="wrap">Can also mute the cluster, evict nodes, remove failed nodes that have an external CA,
                clear the leader and term, and reset the cluster, which stops its members.</td></tr>
        <tr><th scope="row">Administrator</th><td class="wrap">Can also create and revoke join tokens, revoke
                nodes, remove enrolled nodes, rotate the CA, block and unblock certificates, and change timeouts
                and the bootstrap policy. With a join token, an administrator can obtain the credentials of a new or
                existing node, operator or reader. Those credentials outlast the account.</td></tr>
        <tr><th scope="row">Administrator of a team</th>
            <td class="wrap">Can also create and delete the team's managed namespaces, change their credential lifetime
                and discovery credentials, manage the team's API tokens, and see who has its roles.</td></tr>
        <tr><th scope="row">Administrator of all namespaces</th>
            <td class="wrap"><p>Can also create, configure and delete any namespace, rotate a CA immediately,
                    change quotas, dismiss absent gateways, and manage teams, accounts and <a href="/api-tokens">API
                    tokens</a>. Tokens for automation outlast the account that created them.</p></td></tr>
      </tbody>
    </table>
  </section>
</div>
