@import io.rollcall.server.admin.account.ApiTokens
@import io.rollcall.server.admin.account.RevokeTokenPage
@import io.rollcall.server.admin.account.TokensModel
@import java.util.List
@param TokensModel model
@param List<ApiTokens.Listed> tokens
@if(tokens.isEmpty())
    <p class="muted">No tokens.</p>
@else
<table class="table stack tokens">
    <thead><tr><th scope="col">Name</th><th scope="col">Access</th><th scope="col">Last use</th>
            <th scope="col">Expires</th><th scope="col"><span class="sr">Revoke</span></th></tr></thead>
    <tbody>
    @for(var listed : tokens)
        !{var token = listed.token();}
        !{var owner = token.owner();}
        <tr data-token="${token.qualifiedName()}">
            <th scope="row" class="wrap">${token.name()}
                @if(!owner.isPerson())
                    <span class="small">${owner.displayName()}, created by ${token.createdBy().label()}</span>
                @elseif(!owner.name().equals(model.user().user()))
                    <span class="small">${owner.displayName()}@if(!owner.displayName().equals(owner.name()))
                        (${owner.name()})@endif</span>
                @endif
            </th>
            <td data-label="Access" class="wrap">${token.access().describe()}</td>
            <td data-label="Last use">
                @if(listed.lastUse().isPresent())@template.part.when(time = listed.lastUse().get(),
                        now = model.now())@else<span class="muted">never</span>@endif</td>
            <td data-label="Expires">
                @template.part.when(time = token.end(), now = model.now())@if(token.isExpired(model.now()))
                <span class="tag">expired</span>@elseif(token.expiresSoon(model.now()))
                <span class="tag">expires soon</span>@endif</td>
            <td>
                <a class="button" href="${RevokeTokenPage.path(token)}">Revoke<span class="sr">
                        ${token.qualifiedName()}</span>…</a>
            </td>
        </tr>
    @endfor
    </tbody>
</table>
@endif
