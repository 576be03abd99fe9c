@import io.rollcall.server.admin.team.TeamPages
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.tenant.change.Creator
@import java.util.Map
@param TeamPages.Model model
!{var team = model.team();}
!{boolean isFull = model.namespaces() >= team.maxNamespaces();}
<div class="page">
<div class="heading">
    <h1>Team ${team.name()}</h1>
    @if(model.roles().isPresent() && !isFull)
        <a class="button primary" id="create-namespace"
            href="/create-namespace?team=${team.name()}">Create namespace</a>
    @endif
</div>
@if(!model.form().refusal().isEmpty())<p class="refusal" role="alert">${model.form().refusal()}</p>@endif
<div>
<p class="beside" data-testid="usage">The team has ${model.namespaces()} of
    ${Formats.count(team.maxNamespaces(), "namespace", "namespaces")}.@if(isFull) To create another, delete one, or ask
    the gateway's administrator to raise the maximum.@endif</p>
@if(model.mayManage())
<details class="opener" id="settings" open="${!model.form().refusal().isEmpty()}">
    <summary class="button">Change settings</summary>
    <form class="form" method="post" action="/teams/${team.name()}">
        @template.part.form(csrf = model.form().csrf())
        <input type="hidden" name="shown_values" value="${model.shown()}">
        @template.part.field(name = "max_namespaces", label = "Maximum namespaces", value = model.form().maximum(),
                hint = "A team that already has more namespaces keeps them.", isRequired = true)
        <button class="button primary" type="submit">Save settings</button>
        <p class="small">A team can be deleted when it has no namespaces, and <code>oidc-roles</code> does not name it.
        </p>
        @if(model.namespaces() == 0)
            <p><a class="button" id="delete" href="/teams/${team.name()}/delete">Delete team…</a></p>
        @endif
    </form>
</details>
@endif
</div>
@if(model.clusters().total() > 0)@template.namespaces.list(model = model.clusters())@endif
@if(model.roles().isPresent())
<section class="card" aria-labelledby="h-roles" data-testid="role-holders">
    <div class="card-head">
        <h2 id="h-roles">Roles</h2>
        @if(model.mayManage())
        <a class="button copy" id="add-person" href="/accounts?team=${team.name()}">Add a person</a>
        @endif
    </div>
    <p class="muted">People get their roles from @if(model.mayManage())<a href="/accounts">their accounts</a>@else
        the gateway's administrator@endif or from their OIDC groups.
        Roles in all namespaces apply too, and are not listed.</p>
    @if(model.roles().get().isEmpty())
    <p>Nobody has a role in this team.</p>
    @else
    <table class="table stack">
        <thead><tr><th scope="col">Name</th><th scope="col">Kind</th><th scope="col">Role</th><th scope="col">Scope</th>
            </tr></thead>
        <tbody>
        @for(var holder : model.roles().get())
            <tr>
                <th scope="row" class="wrap">${holder.name()}</th>
                <td data-label="Kind">${Map.of("account", "account", "api_token", "API token", "oidc_group",
                            "OIDC group").get(holder.kind())}</td>
                <td data-label="Role">${holder.role()}</td>
                <td data-label="Scope" class="wrap">${holder.namespace() == null ? "whole team" : holder.namespace()}
                </td>
            </tr>
        @endfor
        </tbody>
    </table>
    @endif
</section>
@endif
@if(!model.creations().isEmpty())
<section class="card" aria-labelledby="h-creations" data-testid="creations">
    <h2 id="h-creations">Latest creations</h2>
    <table class="table stack">
        <thead><tr><th scope="col">Name</th><th scope="col">Kind</th><th scope="col">Created by</th>
                <th scope="col">Time</th></tr></thead>
        <tbody>
        @for(var creation : model.creations())
            <tr>
                <th scope="row" class="wrap">${creation.name()}</th>
                <td data-label="Kind">${creation.kind()}</td>
                <td data-label="Created by" class="wrap">${creation.by()}</td>
                <td data-label="Time" class="num">${Formats.timestamp(creation.at())}</td>
            </tr>
        @endfor
        </tbody>
    </table>
</section>
@endif
@if(!model.deletions().isEmpty() || !model.deleted().isEmpty())
<section class="card" aria-labelledby="h-deletions" data-testid="deletions">
    <h2 id="h-deletions">Latest deletions</h2>
    <form class="filter" action="/teams/${team.name()}#h-deletions">
        <label class="sr" for="deleted">Name of a deleted namespace</label>
        <input id="deleted" name="deleted" type="search" value="${model.deleted()}"
            placeholder="Name of a deleted namespace" maxlength="63" autocomplete="off" autocapitalize="none"
            spellcheck="false">
        <button class="button" type="submit">Find</button>
    </form>
    @if(model.deletions().isEmpty())
    <p>No namespace of this name was deleted from the team.</p>
    @else
    <table class="table stack">
        <thead><tr><th scope="col">Namespace</th><th scope="col">Deleted by</th><th scope="col">Time</th></tr></thead>
        <tbody>
        @for(var deletion : model.deletions())
            <tr>
                <th scope="row" class="wrap">${deletion.namespace()}</th>
                !{String by = Creator.label(deletion.by(), deletion.displayName());}
                !{String creator = deletion.tokenCreator() == null ? ""
                        : ", a token created by " + deletion.tokenCreator();}
                <td data-label="Deleted by" class="wrap">${by}${creator}</td>
                <td data-label="Time" class="num">${Formats.timestamp(deletion.at())}</td>
            </tr>
        @endfor
        </tbody>
    </table>
    @endif
</section>
@endif
</div>
