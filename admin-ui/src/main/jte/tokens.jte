@import io.rollcall.server.admin.account.TokensModel
@import io.rollcall.server.admin.viewer.Role
@param TokensModel model
!{var isCentral = model.roles().canManageAccounts();}
!{var teams = model.roles().teamsWith(Role.ADMINISTRATOR);}
<div class="page">
<h1>API tokens</h1>
@if(!model.submitted().refusal().isEmpty())
    <p class="refusal" role="alert">${model.submitted().refusal()}</p>
@endif
@if(model.issued() != null)
    !{var secret = model.issued().token().secret();}
    !{var file = model.issued().file();}
    <section class="card issued" data-testid="issued">
        <h2>API token ${model.issued().token().name()}</h2>
        <p>Download the file or copy the secret now. Neither will be shown again.</p>
        <div><a class="button primary" download="admin.json"
                href="data:application/json;base64,${file.base64(secret)}">Download admin.json</a></div>
        <p>Pass the file to <code>rollcall</code> with <code>--admin</code>, or make it the default:</p>
        @template.part.command(text = "chmod 600 admin.json && mkdir -p ~/.config/rollcall"
                + " && mv -i admin.json ~/.config/rollcall/")
        @if(file.ca() == null)
            <p class="small">The gateway has no <code>tls-ca</code>, so <code>rollcall</code>
                verifies it with Java's trust store. If the gateway has a private CA, put that certificate into the
                file's field <code>ca</code>.</p>
        @elseif(model.issued().mayHaveProxy())
            <p class="small">If a proxy serves ${file.url()} with its own certificate,
                <a download="admin.json" href="data:application/json;base64,${file.withoutCa().base64(secret)}">download
                    the file without the gateway's CA</a> instead.</p>
        @endif
        <p>Other programs, such as Prometheus, send this secret as a bearer token:</p>
        <p class="secret wrap"><code data-testid="secret">${secret}</code></p>
    </section>
@endif
!{var personal = model.form("/api-tokens/personal");}
<section class="card" aria-labelledby="h-own">
    <h2 class="beside" id="h-own">Your personal tokens</h2>
    <details class="opener" id="new-personal-token" open="${!personal.refusal().isEmpty()}">
        <summary class="button">New personal token</summary>
        <form class="form" method="post" action="/api-tokens/personal">
            @template.part.form(csrf = model.user().csrf())
            <label for="personal-token">Name, such as laptop</label>
            <input id="personal-token" name="token" value="${personal.name()}" autocomplete="off" autocapitalize="none"
                spellcheck="false" maxlength="64" required>
            @if(model.personalEnd().isEmpty())
                <label for="personal-lifetime">Lifetime (1d to 366d)</label>
                <input id="personal-lifetime" name="lifetime" value="${personal.lifetime()}" maxlength="12" required>
            @endif
            <button class="button primary" type="submit">Create admin.json</button>
            @if(model.personalEnd().isPresent())
                <p class="small">The token has the roles of your sign-in, and expires 12 hours after that sign-in,
                    @template.part.when(time = model.personalEnd().get(), now = model.now()).</p>
            @else
                <p class="small">The token always has your current roles.
                    It stops working when your password changes or your account is removed.</p>
            @endif
        </form>
    </details>
    @template.part.tokenlist(model = model, tokens = model.own())
</section>
@if(isCentral || !teams.isEmpty())
!{var path = isCentral ? "/api-tokens" : "/api-tokens/team";}
!{var form = model.form(path);}
<section class="card" aria-labelledby="h-tokens">
    <h2 class="beside" id="h-tokens">Tokens for automation</h2>
    <details class="opener" id="new-token" open="${!form.refusal().isEmpty()}">
        <summary class="button">New token</summary>
        <form class="form" method="post" action="${path}">
            @template.part.form(csrf = model.user().csrf())
            <label for="token">Token name</label>
            <input id="token" name="token" value="${form.name()}" autocomplete="off" autocapitalize="none"
                spellcheck="false" maxlength="64" required>
            @if(isCentral)
                @template.part.access(access = form.access(), choices = model.choices())
            @else
                !{var row = form.access().rows().get(0);}
                <label for="teams">Team</label>
                <select id="teams" name="teams">
                    @for(var team : teams)
                        <option value="${team}" selected="${row.teams().contains(team)}">${team}</option>
                    @endfor
                </select>
                <label for="role">Role</label>
                <select id="role" name="role">
                    @for(var role : Role.values())
                        <option value="${role.label()}"
                            selected="${role.label().equals(row.role())}">${role.label()}</option>
                    @endfor
                </select>
            @endif
            <label for="lifetime">Lifetime (1d to 366d)</label>
            <input id="lifetime" name="lifetime" value="${form.lifetime()}" maxlength="12" required>
            <button class="button primary" type="submit">Create token</button>
            @if(isCentral)
                <p class="small">A token whose only role is in one team belongs to that team.
                    Any other token belongs to the gateway. Both outlast your account.</p>
            @else
                <p class="small">The token has this role in all of the team's namespaces.
                    It belongs to the team, and keeps working if you leave.</p>
            @endif
        </form>
    </details>
    @template.part.tokenlist(model = model, tokens = model.forAutomation())
</section>
@endif
@if(!model.ofOtherUsers().isEmpty())
<section class="card" aria-labelledby="h-others">
    <h2 id="h-others">Personal tokens of other accounts</h2>
    @template.part.tokenlist(model = model, tokens = model.ofOtherUsers())
</section>
@endif
<p class="foot">The last use is updated at most once an hour.
    Revoking a token also revokes the usable join tokens, operators and readers that it has created.
    Its other creations, such as nodes, keep working, and are listed before you confirm.</p>
</div>
