@import io.rollcall.server.admin.account.AccountModel
@param AccountModel model
!{var name = model.account().name();}
<div class="page">
<h1>${name}</h1>
<p><a href="/accounts">All accounts</a></p>
@if(model.isLastManager())
    <p class="muted" data-testid="last">This is the last account that can manage accounts, so it cannot be demoted
        or removed.</p>
@endif
<section class="card narrow">
    <h2>Roles</h2>
    @if(!model.refusal().isEmpty())
        <p class="refusal" role="alert">${model.refusal()}</p>
    @endif
    <form class="form" method="post" action="/accounts/${name}/access" autocomplete="off">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="shown_values" value="${model.shown()}">
        @template.part.access(access = model.access(), choices = model.choices())
        <button class="button primary" type="submit" disabled="${model.isLastManager()}">Save</button>
    </form>
    <p class="small">When you change the roles, ${name} is signed out of all sessions.</p>
</section>
<section class="card narrow">
    <h2>Reset password</h2>
    <p>${name} gets a one-time password and is signed out of all sessions.
        The current password and all personal tokens stop working.</p>
    <p><a class="button" href="/accounts/${name}/password">Reset password…</a></p>
</section>
<section class="card narrow">
    <h2>Remove account</h2>
    <p>${name} is signed out of all sessions and cannot sign in again. All personal tokens stop working.</p>
    @if(model.issued().isEmpty())
      <p class="muted" data-testid="credentials">No usable credential is known to come from ${name}, and the account's
          teams and namespaces have no tokens.</p>
    @else
      <p><strong>These credentials keep working</strong> if you remove the account, change its role or reset
          its password. Either ${name} may have created them, directly or with an API token, or they are tokens
          of the account's teams and namespaces. After you remove the account or a role, the console shows the final
          list. Revoke those that ${name} may still hold.</p>
      @template.part.credentials(credentials = model.issued())
    @endif
    <p class="small">Kubernetes rules and external CAs that ${name} added also keep working.
        Look for them in <a href="/events">Events</a>.</p>
    @if(!model.isLastManager())<p><a class="button" href="/accounts/${name}/remove">Remove ${name}…</a></p>@endif
</section>
</div>
