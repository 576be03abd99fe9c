@import io.rollcall.server.admin.jointoken.JoinTokensPage
@import io.rollcall.server.admin.web.EnrollmentLinks
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.tenant.jointoken.JoinTokenRecord.State
@param JoinTokensPage.Model model
<div class="page">
<section class="card" aria-label="Join tokens" data-testid="tokens">
    <div class="tools">
        <form class="filter" method="get" data-filter>
            <input type="search" id="filter-text" name="text" value="${model.text()}" maxlength="200"
                placeholder="Description, ID or creator" aria-label="Search by description, ID or creator"
                data-preserve>
            <noscript><button class="button" type="submit">Filter</button></noscript>
        </form>
        <span class="found num" data-testid="found">${Formats.count(model.found(), "join token", "join tokens")}</span>
        @if(model.mayAdminister())
            <a class="button" id="create-join-token"
                href="/connect?namespace=${model.name()}">Create join token…</a>
        @endif
    </div>
    @if(model.tokens().isEmpty())
        <p class="muted">No join tokens${model.text().isEmpty() ? "" : " match this filter"}.
            A token stays listed for a week after it expires.</p>
    @else
    <table class="table stack enrollment">
        <thead><tr><th scope="col">ID</th><th scope="col">Description</th><th scope="col">State</th>
                <th scope="col">Enrolls</th><th scope="col">Uses</th><th scope="col">Expiry</th>
                <th scope="col">Created by</th><th scope="col"><span class="sr">Actions</span></th></tr></thead>
        <tbody>
        @for(var token : model.tokens())
        !{var state = token.state(model.now());}
        <tr data-token="${token.id()}" data-state="${state.label()}">
<th scope="row" class="mono"><a id="token-${token.id()}" href="${EnrollmentLinks.progress(token)}">${token.id()}</a>
</th>
<td data-label="Description" class="wrap">${token.options().description()}</td>
<td data-label="State" class="wrap">@template.enrollment.state(label = state.label(), isValid = state == State.USABLE,
            revocation = token.revocation())</td>
<td data-label="Enrolls" class="wrap">${token.options().describe()}</td>
<td data-label="Uses" class="num nowrap">
    <a id="nodes-${token.id()}" href="/namespaces/${model.name()}?text=${token.id()}"
        title="Show the enrolled nodes">${Formats.number(token.uses())} of
        ${Formats.number(token.options().maxUses())}</a></td>
<td data-label="Expiry">@template.part.when(time = token.expiresAt(), now = model.now())</td>
<td data-label="Created by" class="wrap">${token.createdBy().label()}</td>
<td class="row-actions">@if(model.mayAdminister() && state == State.USABLE)<a class="button copy"
        id="revoke-${token.id()}" href="${EnrollmentLinks.revoke(token)}">Revoke…<span class="sr">
            join token ${token.id()}</span></a>@endif</td>
        </tr>
        @endfor
        </tbody>
    </table>
    @if(model.tokens().size() < model.found())
        <p class="small">Showing the first ${model.tokens().size()}.
            Search for the others, or run <code>rollcall join-token list ${model.name()}</code>.</p>
    @endif
    @endif
</section>
@if(model.podToken().isPresent())
<section class="card" id="pod-command" aria-labelledby="h-pods">
    <h2 id="h-pods">Command for pods</h2>
    <p class="small">This join token is not secret. <code>FILE</code>
        is a projected service account token with the audience <code>${model.podAudience()}</code>.</p>
    @template.part.command(text = "rollcall enroll " + model.podToken().get().format()
            + " --credentials DIR --kubernetes-token-file FILE --keep")
</section>
@endif
</div>
