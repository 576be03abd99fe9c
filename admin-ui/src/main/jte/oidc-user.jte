@import io.rollcall.server.admin.account.OidcUserPage
@import io.rollcall.server.admin.web.Formats
@param OidcUserPage.Model model
!{var user = model.user();}
<div class="page">
<h1 class="wrap">${user.displayName()} <span class="muted">${user.user()}</span></h1>
<p><a href="/accounts">All accounts</a></p>
<section class="card narrow">
    <h2>Sign out</h2>
    @if(user.signedIn() || user.apiTokens() > 0)
    <p>This user is ${user.signedIn() ? "signed in" : "not signed in"}, and has ${Formats.count(user.apiTokens(),
                "personal token", "personal tokens")}. Signing the user out ends all sessions and personal tokens.
        First remove the user at your OIDC provider, or the user can sign in again.</p>
    <form method="post">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="user" value="${user.user()}">
        <button class="button" type="submit">Sign out</button>
    </form>
    @else
    <p data-testid="signed-out">This user has no session and no personal token.</p>
    @endif
</section>
@if(!model.credentials().isEmpty())
<section class="card narrow">
    <h2>Remaining credentials</h2>
    <p><strong>These credentials keep working</strong> after a sign-out. The user created them, directly or
        with an API token. Revoke those that the user may still hold, and also any <a href="/api-tokens">team tokens</a>
        that a colleague has shared.</p>
    @template.part.credentials(credentials = model.credentials())
</section>
@endif
</div>
