@import io.rollcall.server.admin.enrollment.EnrollmentModel
@import io.rollcall.server.admin.page.EnrollmentLinks
@import io.rollcall.server.admin.page.Formats
@param EnrollmentModel model
!{var listed = model.listedTokens();}
<section class="card" aria-labelledby="h-tokens" data-testid="tokens">
    <div class="tools"><h2 id="h-tokens">Join tokens</h2></div>
    @if(listed.isEmpty())
        <p class="muted">No join tokens. A token stays listed for a week after it expires.</p>
    @else
    <table class="table stack enrollment">
        <thead><tr><th scope="col">ID</th><th scope="col">State</th><th scope="col">Enrolls</th><th scope="col">Uses</th><th scope="col">Expiry</th><th scope="col">Created by</th><th scope="col"><span class="sr">Actions</span></th></tr></thead>
        <tbody>
        @for(var token : listed)
        <tr data-token="${token.id()}" data-state="${token.state(model.now()).label()}">
<th scope="row" class="mono"><a id="token-${token.id()}" href="${EnrollmentLinks.progress(token)}">${token.id()}</a></th>
<td data-label="State" class="wrap">@template.enrollment.state(label = token.state(model.now()).label(), isValid = model.isUsable(token), revocation = token.revocation())</td>
<td data-label="Enrolls" class="wrap">${token.options().describe()}@if(!token.options().description().isEmpty())<div class="small">${token.options().description()}</div>@endif</td>
<td data-label="Uses" class="num nowrap">${Formats.number(token.uses())} of ${Formats.number(token.options().maxUses())}</td>
<td data-label="Expiry">@template.part.when(time = token.expiresAt(), now = model.now())</td>
<td data-label="Created by" class="wrap">${token.createdBy()}</td>
<td class="row-actions">@if(model.mayAdminister() && model.isUsable(token))<a class="button copy" id="revoke-${token.id()}" href="${EnrollmentLinks.revoke(token)}">Revoke…<span class="sr"> join token ${token.id()}</span></a>@endif</td>
        </tr>
        @endfor
        </tbody>
    </table>
    @if(listed.size() < model.tokens().size())<p class="small"><a id="all-tokens" href="${model.url(model.identities().query().withAllTokens())}">Show all ${Formats.number(model.tokens().size())} join tokens</a></p>@endif
    @endif
</section>
