@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.web.Parameters
@import io.rollcall.server.admin.view.IssueRow
@import java.time.Instant
@param IssueRow row
@param Instant now
@param boolean namesCluster = false
@param boolean isOpen = false
@param boolean hasAction = true
!{var issue = row.issue();}
!{var namespaces = row.namespaces();}
<li class="issue" data-severity="${Parameters.enumValue(issue.severity())}" data-cause="${issue.cause()}">
    @template.part.severity(severity = issue.severity())
    @if(row.machine().isPresent())
    <p class="subject"><a class="clip" id="${row.id()}-machine" href="${row.action().path()}"
            title="${row.machine().get()}">Machine <bdi>${row.machine().get()}</bdi></a></p>
    @elseif(namesCluster && namespaces.size() == 1)
    <p class="subject"><a class="clip" id="${row.id()}-namespace" href="/namespaces/${namespaces.get(0).name()}"
            title="${namespaces.get(0).name()}">${namespaces.get(0).name()}</a>
        @template.part.health(cluster = namespaces.get(0).cluster())</p>
    @elseif(namespaces.size() > 1)
    <p class="subject"><a id="${row.id()}-namespace"
            href="/namespaces?show=attention">${Formats.number(namespaces.size())} namespaces</a></p>
    @endif
    <details id="${row.id()}" open="${isOpen}">
        <summary id="${row.id()}-summary"><span class="summary">${issue.summary()}</span>@if(!issue.message().isEmpty())
            @template.part.quotation(node = issue.nodes().get(0), message = issue.message())@endif</summary>
        <dl>
            <dt>Effect</dt><dd class="detail ${Formats.sentenceClass(issue.consequence())}">
                @template.part.advice(text = issue.consequence())</dd>
            <dt>Next step</dt><dd class="remedy ${Formats.sentenceClass(issue.remedy())}">
                @template.part.advice(text = issue.remedy())</dd>
            @if(!issue.lastResort().isEmpty())
                <dt>Last resort</dt>
                <dd class="detail sentence">@template.part.advice(text = issue.lastResort())</dd>
            @endif
        </dl>
    </details>
    @template.part.ago(time = issue.since(), now = now)
    @if(hasAction)
        <a class="step" id="${row.id()}-action"
            href="${row.action().path()}">${row.action().label()}</a>
    @endif
    @if(row.machine().isPresent())
    <ul class="affected" aria-label="Affected clusters">
        @for(var namespace : row.listedNamespaces())
        <li><a id="${row.id()}-in-${namespace.name()}" href="/namespaces/${namespace.name()}">${namespace.name()}</a>
            @template.part.health(cluster = namespace.cluster())</li>@endfor
        @if(namespaces.size() > row.listedNamespaces().size())
            <li class="muted">and ${Formats.number(namespaces.size() - row.listedNamespaces().size())} more</li>
        @endif
    </ul>
    @endif
</li>
