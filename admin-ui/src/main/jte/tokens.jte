@import io.rollcall.server.admin.accounts.TokensModel
@import io.rollcall.server.admin.page.Formats
@param TokensModel model
<div class="page">
<h1>API tokens</h1>
@if(model.issued() != null)
    @template.part.issued(issued = model.issued(), title = "API token", note = "Send it as 'Authorization: Bearer …' in requests to /api/v1/. For the rollcall command, replace the token in a copy of admin.json with it.")
@endif
<div class="split">
    <section class="card" aria-labelledby="h-tokens">
        <h2 id="h-tokens">Tokens for /api/v1/</h2>
        @if(model.tokens().isEmpty())
            <p class="muted">No API tokens.</p>
        @else
        <table class="table stack">
            <thead><tr><th scope="col">Name</th><th scope="col">Access</th><th scope="col">Expires</th><th scope="col">Created by</th><th scope="col"><span class="sr">Revoke</span></th></tr></thead>
            <tbody>
            @for(var token : model.tokens())
                <tr data-token="${token.name()}">
                    <th scope="row" class="wrap">${token.name()}</th>
                    <td data-label="Access" class="wrap">${token.access().describe()}</td>
                    <td data-label="Expires"><time datetime="${token.end().toString()}">${Formats.timestamp(token.end())}</time>@if(token.isExpired(model.now())) <span class="tag">expired</span>@elseif(token.expiresSoon(model.now())) <span class="tag">expires soon</span>@endif</td>
                    <td data-label="Created by" class="wrap">${token.createdBy()}</td>
                    <td>
                        <form method="post" action="/api-tokens/${token.name()}/revoke">
                            <input type="hidden" name="csrf" value="${model.csrf()}">
                            <input type="hidden" name="version" value="${token.version()}">
                            <button class="button" type="submit">Revoke<span class="sr"> ${token.name()}</span></button>
                        </form>
                    </td>
                </tr>
            @endfor
            </tbody>
        </table>
        @endif
    </section>
    <section class="card" aria-labelledby="h-create">
        <h2 id="h-create">Create a token</h2>
        @if(!model.refusal().isEmpty())
            <p class="refusal" role="alert">${model.refusal()}</p>
        @endif
        <form class="form" method="post" action="/api-tokens">
            <input type="hidden" name="csrf" value="${model.csrf()}">
            <label for="token">Token name</label>
            <input id="token" name="token" value="${model.name()}" autocomplete="off" autocapitalize="none" spellcheck="false" maxlength="64" required>
            @template.part.access(access = model.access())
            <label for="lifetime">Lifetime (1d to 366d)</label>
            <input id="lifetime" name="lifetime" value="${model.lifetime()}" maxlength="12" required>
            <button class="button primary" type="submit">Create token</button>
        </form>
    </section>
</div>
<p class="foot">A revoked token stops working immediately, but the accounts, tokens and identities that were created with it keep their access. To manage users, see <a href="/accounts">Accounts</a>.</p>
</div>
