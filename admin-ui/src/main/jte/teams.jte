@import io.rollcall.server.admin.team.TeamPages
@import io.rollcall.server.admin.web.Formats
@param TeamPages.ListModel model
!{var form = model.form();}
<div class="page">
<div>
    <h1 class="beside">Teams</h1>
    @if(model.mayManage())
    <details class="opener" id="new-team" open="${!form.refusal().isEmpty()}">
        <summary class="button">New team</summary>
        <form class="form" method="post" action="/teams">
            @if(!form.refusal().isEmpty())<p class="refusal" role="alert">${form.refusal()}</p>@endif
            @template.part.form(csrf = form.csrf())
            @template.part.field(name = "name", label = "Name", value = form.name(),
                    hint = "Lowercase letters and digits, without a hyphen", isRequired = true)
            @template.part.field(name = "max_namespaces", label = "Maximum namespaces", value = form.maximum(),
                    isRequired = true)
            <label class="confirm"><input type="checkbox" name="adopt" value="yes" checked="${form.adopt()}"
                    aria-describedby="adopt-hint"> Adopt existing namespaces</label>
            <span class="small" id="adopt-hint">The team gets all namespaces that have its prefix, with their keys and
                history. This cannot be undone.</span>
            <button class="button primary" type="submit">Create team</button>
        </form>
    </details>
    @endif
</div>
<section class="card" aria-label="List of teams">
    <p class="muted">A team's administrators create, configure and delete its namespaces, whose names start with the
        team's name and a hyphen.</p>
    @if(model.rows().isEmpty())
    <p data-testid="nothing">${model.mayManage() ? "There are no teams." : "You have no role in a team."}</p>
    @else
    <table class="table stack">
        <thead><tr><th scope="col">Team</th><th scope="col">Clusters</th><th scope="col">Namespaces</th></tr></thead>
        <tbody>
        @for(var row : model.rows())
            !{var team = row.team();}
            <tr data-team="${team.name()}">
                <th scope="row" class="wrap"><a href="/teams/${team.name()}">${team.name()}</a></th>
                <td data-label="Clusters">
                    @if(row.health().isEmpty())<span class="muted">none</span>@endif
                    @for(var health : row.health().elementSet())
                        !{String count = Formats.number(row.health().count(health));}
                        <span class="health ${health.label()}-cluster">${count} ${health.label()}</span>
                    @endfor
                </td>
                <td data-label="Namespaces" class="num">${row.namespaces()} of ${team.maxNamespaces()}</td>
            </tr>
        @endfor
        </tbody>
    </table>
    @endif
</section>
</div>
