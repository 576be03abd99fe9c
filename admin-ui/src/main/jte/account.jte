@import io.rollcall.server.admin.auth.AccountForm
@param AccountForm model
<div class="page">
<h1>My account</h1>
<section class="card narrow">
    <h2>Signed in as</h2>
    <p class="wrap"><strong>${model.user()}</strong>, <span data-testid="access">${model.access()}</span></p>
    <p>To use the command line, download an <code>admin.json</code> under <a href="/api-tokens">Tokens</a>.</p>
</section>
@if(model.hasPassword())
<section class="card narrow">
    <h2>Change password</h2>
    @if(!model.refusal().isEmpty())
        <p class="refusal" role="alert">${model.refusal()}</p>
    @else
        <p id="saved" role="status">Your password was changed.</p>
    @endif
    <form class="form" method="post" action="/account">
        @template.part.form(csrf = model.csrf())
        <input class="sr" name="username" value="${model.user()}" autocomplete="username" tabindex="-1"
            aria-hidden="true" readonly>
        <label for="password">Current password</label>
        <input id="password" name="password" type="password" autocomplete="current-password" maxlength="200" required>
        @template.part.newpassword()
        <button class="button primary" type="submit">Change password</button>
    </form>
    <p class="small">Changing your password signs you out of your other sessions, and revokes your personal tokens.</p>
</section>
@endif
@if(!model.credentials().isEmpty())
<details class="card narrow">
    <summary>Credentials that you created</summary>
    <p class="small">They keep working when you change your password or sign out.
        If somebody else has used your account, revoke those that you do not recognize.</p>
    @template.part.credentials(credentials = model.credentials())
</details>
@endif
</div>
