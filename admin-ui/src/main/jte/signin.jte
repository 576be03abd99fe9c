@import io.rollcall.server.admin.auth.SignInForm
@param SignInForm model
<section class="card">
    <h1>Sign in</h1>
    @if(!model.refusal().isEmpty())
        <p class="refusal" role="alert">${model.refusal()}</p>
    @endif
    <form class="form" method="post" action="/signin">
        <input type="hidden" name="next" value="${model.next()}">
        <label for="user">Account name</label>
        <input id="user" name="user" value="${model.user()}" autocomplete="username" autocapitalize="none"
            spellcheck="false" maxlength="64" required>
        <label for="password">Password</label>
        <input id="password" name="password" type="password" autocomplete="current-password" maxlength="200" required>
        <button class="button primary" type="submit">Sign in</button>
    </form>
    @if(model.isOidcEnabled())
        <a class="button" href="${model.oidcLink()}">Single sign-on</a>
    @endif
    <p class="small">The first administrator is <code>admin</code>. The initial password is in the file
        <code>console-admin-password</code> in the gateway's data directory, or in the file that
        <code>console-admin-password-file</code> specifies. A development gateway prints it when it starts.
        If the password is lost, run <code>rollcall-gateway reset-admin-password</code>.</p>
</section>
