@import io.rollcall.server.admin.overview.Alerts
@import io.rollcall.server.admin.web.Formats
@param Alerts model
<section class="card attention" aria-labelledby="h-attention" data-testid="attention">
    <h2 id="h-attention" class="${model.total() == 0 ? "sr" : null}">Needs attention@if(model.total() > 0)
        <span class="num" data-testid="alerts">${Formats.number(model.total())}</span>@endif</h2>
    @if(!model.isKnown())
        <p class="all-clear">The health of the clusters is unknown, because this gateway's state may be outdated.</p>
    @elseif(model.total() == 0)
        <p class="all-clear"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M2 6.5l2.8 3L10 3"/>
            </svg>${model.muted().isEmpty() ? "No issues." : "No issues outside the muted clusters."}</p>
    @endif
    <ul class="issues">
        @for(var row : model.rows())@template.part.issue(row = row, now = model.now(), namesCluster = true)@endfor</ul>
    @if(model.total() > model.rows().size())
        <p class="small"><a href="/namespaces?show=attention">${Formats.number(model.total() - model.rows().size())}
                more</a></p>
    @endif
    @if(!model.muted().isEmpty())
    <h2 class="mutes">Muted <span class="num">${Formats.number(model.muted().size())}</span></h2>
    <ul class="issues mutes">
        @for(var namespace : model.mutedRows())
        <li class="issue is-muted">
            <span class="sign" aria-hidden="true">–</span>
            <p class="subject"><a class="clip" id="muted-${namespace.name()}"
                    href="/namespaces/${namespace.name()}" title="${namespace.name()}">${namespace.name()}</a>
                @template.part.health(cluster = namespace.cluster())</p>
            @if(namespace.mute().isPresent())
                @template.part.mute(mute = namespace.mute().get())
            @else
                <span>A throwaway namespace always counts as muted.</span>
            @endif
        </li>
        @endfor
    </ul>
    @if(model.muted().size() > model.mutedRows().size())
        <p class="small">
            <a href="/namespaces?show=muted">${Formats.number(model.muted().size() - model.mutedRows().size())} more</a>
        </p>
    @endif
    @endif
</section>
