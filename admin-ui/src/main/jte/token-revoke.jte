@import io.rollcall.server.admin.account.RevokeTokenPage
@import io.rollcall.text.ActionWarnings
@param RevokeTokenPage.Model model
!{var token = model.token();}
!{var outcome = model.outcome();}
<div class="page">
<section class="card narrow action">
    <h1 class="wrap">@if(model.isDone())Revoked the API token ${token.qualifiedName()}@else Revoke the API token
        ${token.qualifiedName()}?@endif</h1>
    @if(!model.isDone())<p>${ActionWarnings.OF_REVOKING_AN_API_TOKEN}</p>@endif
    @if(!model.isDone() && outcome.signedOutUser() != null)
        <p class="wrap">${ActionWarnings.ofSigningOut(outcome.signedOutUser())}</p>
    @endif
    @if(!outcome.revoked().isEmpty())
    <div data-testid="revoked">
        <h2>@if(model.isDone())Revoked with it@else Will be revoked with it@endif</h2>
        @template.part.credentials(credentials = outcome.revoked(), offersRevocation = false)
    </div>
    @endif
    @if(!outcome.remaining().isEmpty())
    <div data-testid="remaining">
        <h2>These keep working</h2>
        <p class="small">${ActionWarnings.OF_REMAINING_CREDENTIALS}</p>
        @template.part.credentials(credentials = outcome.remaining())
    </div>
    @endif
    @if(token.access().canManageAccounts())<p class="small">${ActionWarnings.OF_A_CENTRAL_TOKEN}</p>@endif
    @if(!model.isDone())
    <form class="form" method="post">
        @template.part.form(csrf = model.csrf())
        <input type="hidden" name="owner" value="${token.owner().name()}">
        <input type="hidden" name="version" value="${token.id()}">
        @if(!outcome.revoked().isEmpty())
            <label class="confirm"><input type="checkbox" name="keep_credentials"
                    value="yes"> Keep its join tokens, operators and readers, because the token has not leaked</label>
        @endif
        <button class="button primary danger" type="submit">Revoke token</button>
    </form>
    @endif
    <p><a href="/api-tokens">${model.isDone() ? "All tokens" : "Cancel"}</a></p>
</section>
</div>
