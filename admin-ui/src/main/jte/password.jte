@import io.rollcall.server.admin.auth.PasswordForm
@param PasswordForm model
<section class="card">
    <h1>Choose a password</h1>
    <p class="muted">You signed in with a one-time password. Choose a new password to continue.</p>
    @if(!model.refusal().isEmpty())
        <p class="refusal" role="alert">${model.refusal()}</p>
    @endif
    <form class="form" method="post" action="/password">
        <input type="hidden" name="csrf" value="${model.csrf()}">
        <input type="hidden" name="next" value="${model.next()}">
        <label for="user">Account name</label>
        <input id="user" name="username" value="${model.user()}" autocomplete="username" readonly>
        @template.part.newpassword()
        <button class="button primary" type="submit">Set password</button>
    </form>
    <form method="post" action="/signout">
        <input type="hidden" name="csrf" value="${model.csrf()}">
        <button class="button" type="submit">Sign out</button>
    </form>
</section>
