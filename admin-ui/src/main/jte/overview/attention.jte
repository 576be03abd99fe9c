@import io.rollcall.server.admin.overview.Alerts
@import io.rollcall.server.admin.page.Formats
@param Alerts model
<section class="card" aria-labelledby="h-attention" data-testid="attention">
    <h2 id="h-attention">Needs attention@if(model.total() > 0) <span class="num" data-testid="alerts">${Formats.number(model.total())}</span>@endif</h2>
    @if(model.total() == 0)
        <p class="all-clear"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="M2 6.5l2.8 3L10 3"/></svg>No issues.</p>
    @endif
    @for(var group : model.groups())
    <div class="issue-group" data-severity="${group.explanation().severity().name().toLowerCase(java.util.Locale.ROOT)}">
        <ul>
        @for(var alert : group.alerts())
            !{var issue = alert.issue();}
            <li>@template.part.severity(severity = group.explanation().severity())
                <p class="summary">@if(alert.namespaces().size() == 1)<a href="/namespaces/${alert.namespaces().get(0).name()}" id="${alert.id()}">${alert.namespaces().get(0).name()}</a>: @elseif(alert.namespaces().size() > 1)<a href="/namespaces?show=attention" id="${alert.id()}">${Formats.number(alert.namespaces().size())} namespaces</a>: @endif${issue.summary()}</p>
                @template.part.ago(time = issue.since(), now = model.now())</li>
        @endfor
        </ul>
        <p class="detail ${Formats.sentenceClass(group.explanation().consequence())}">${group.explanation().consequence()}</p>
        <p class="remedy ${Formats.sentenceClass(group.explanation().remedy())}">${group.explanation().remedy()}</p>
    </div>
    @endfor
    @if(model.more() > 0)
        <p class="small"><a href="/namespaces?show=attention">${Formats.number(model.more())} more</a></p>
    @endif
</section>
