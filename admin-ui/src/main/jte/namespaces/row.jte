@import io.rollcall.server.admin.view.NamespaceSummary
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.registry.health.Health
@param NamespaceSummary namespace
@param String leaderName
!{var name = namespace.name();}
!{var cluster = namespace.cluster();}
!{var health = cluster.health().label();}
!{boolean isQuiet = namespace.issues().isEmpty() && namespace.mute().isEmpty();}
<tr data-namespace="${name}" data-revision="${namespace.revision()}"
    class="${namespace.areFaultsMuted() ? "is-muted" : null}">
    <th scope="row">
        <a id="ns-${name}" href="/namespaces/${name}">${name}</a>
        @if(!cluster.software().isEmpty())<span class="tag">${cluster.software()}</span>@endif
        @if(namespace.isThrowaway())<span class="tag">throwaway</span>@endif
    </th>
    <td data-label="Health" data-testid="health"><span class="health ${health}-cluster">${health}</span></td>
    <td data-label="Issues" class="${isQuiet ? "no-issues" : "wrap"}">
        @if(isQuiet)<span class="muted">${namespace.health() == Health.UNKNOWN ? "unknown" : "none"}</span>@endif
        @for(var issue : namespace.issues())
        <p>
            @if(namespace.unmutedIssues().contains(issue))@template.part.severity(severity = issue.severity())@endif
            ${issue.summary()}
        </p>
        @endfor
        @if(namespace.mute().isPresent())<p>@template.part.mute(mute = namespace.mute().get())</p>@endif
    </td>
    <td data-label="Leader" data-testid="leader">
        @if(namespace.leader().isPresent())
        <span class="leader"><span aria-hidden="true">★</span> node ${namespace.leader().get().nodeId()}</span>
        <span class="muted address">@template.part.name(name = leaderName)</span>
        @else
        <span class="muted">none</span>
        @endif
    </td>
    <td data-label="Term" class="right num minor">
        @if(namespace.term() == 0)<span class="muted">none</span>@else${Formats.number(namespace.term())}@endif
    </td>
    <td data-label="Nodes">
        @if(namespace.nodes() == 0)
        <span class="muted">none</span>
        @else
        @template.part.counts(counts = cluster::count)
        @endif
    </td>
</tr>
