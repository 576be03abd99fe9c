@import io.rollcall.server.admin.team.TeamPages
@param TeamPages.ListModel model
!{var form = model.form();}
<div class="page">
<h1>Teams</h1>
<div class="${model.mayManage() ? "split" : "page"}">
    <section class="card" aria-label="List of teams">
        <p class="muted">A team's administrators create, configure and delete its namespaces, whose names start with the team's name and a hyphen.</p>
        @if(model.namespaces().isEmpty())
        <p data-testid="nothing">${model.mayManage() ? "There are no teams." : "You have no role in a team."}</p>
        @else
        <table class="table stack">
            <thead><tr><th scope="col">Team</th><th scope="col">Namespaces</th></tr></thead>
            <tbody>
            @for(var team : model.namespaces().keySet())
                <tr data-team="${team.name()}">
                    <th scope="row" class="wrap"><a href="/teams/${team.name()}">${team.name()}</a></th>
                    <td data-label="Namespaces" class="num">${model.namespaces().get(team)} of ${team.maxNamespaces()}</td>
                </tr>
            @endfor
            </tbody>
        </table>
        @endif
    </section>
    @if(model.mayManage())
    <section class="card" aria-labelledby="h-create">
        <h2 id="h-create">Create a team</h2>
        @if(!form.refusal().isEmpty())<p class="refusal" role="alert">${form.refusal()}</p>@endif
        <form class="form" method="post" action="/teams">
            <input type="hidden" name="csrf" value="${form.csrf()}">
            @template.part.field(name = "name", label = "Name", value = form.name(), hint = "Lowercase letters and digits, without a hyphen", isRequired = true)
            @template.part.field(name = "max_namespaces", label = "Maximum namespaces", value = form.maximum(), isRequired = true)
            <label class="confirm"><input type="checkbox" name="adopt" value="yes" checked="${form.adopt()}" aria-describedby="adopt-hint"> Adopt existing namespaces</label>
            <span class="small" id="adopt-hint">The team gets all namespaces that have its prefix, with their keys and history. This cannot be undone.</span>
            <button class="button primary" type="submit">Create team</button>
        </form>
    </section>
    @endif
</div>
</div>
