@import io.rollcall.text.Durations
@import gg.jte.Content
@import io.rollcall.server.admin.node.NodeModel
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.IssueRow
@import java.util.List
@param NodeModel model
!{var report = model.report();}
!{var notReady = model.row().flatMap(row -> row.notReady()).orElse(null);}
!{Content reasons = @`
    @if(notReady != null)
        <p class="reason" data-testid="not-ready"><strong>${Formats.capitalized(notReady.reason().label())}</strong>,
            @template.part.ago(time = notReady.since(), now = model.now()), at
            <span class="mono">${notReady.address()}</span>@if(!notReady.message().isEmpty()):
            @template.part.quotation(node = model.id(), message = notReady.message())@endif</p>
    @endif
    <p class="muted reason" data-testid="reason">${model.stateExplanation()}@if(model.likelyCause().isPresent())
        <strong>Likely cause: ${model.likelyCause().get()}.</strong>@endif</p>
`;}
!{Content events = @`
    @template.part.eventlist(events = model.events(), now = model.now())
    <p class="small"><a href="/namespaces/${model.namespace()}/events?node=${model.id()}">View all events</a></p>
`;}
<div class="page" data-testid="node">
<div class="heading">
<div>
    <p class="small"><a href="/namespaces/${model.namespace()}">${model.namespace()}</a>
        @template.part.health(cluster = model.cluster().cluster())</p>
    <h1 class="title">${model.title()}
        @if(model.row().isPresent())@template.part.state(state = model.row().get().state())@endif
        @if(report.isPresent())
            !{var listed = report.get().node();}
            @if(listed.leader())<span class="leader"><span aria-hidden="true">★</span> leader</span>@endif
            @if(listed.bootstrapNode())<span class="tag">bootstrap node</span>@endif
            @if(!listed.isLeaderEligible())<span class="tag nowrap">not leader-eligible</span>@endif
        @endif
    </h1>
    @if(!model.isAbsent())${reasons}@endif
</div>
@if(model.row().isPresent())
<div class="actions">
    @if(model.row().get().holdsLease())
    @template.part.action(href = "/namespaces/" + model.namespace() + "/evict-nodes?node=" + model.id(),
            name = "Evict…", isAllowed = model.mayEvict(), namespace = model.namespace())
    @else
    @template.part.action(href = "/namespaces/" + model.namespace() + "/remove-nodes?node=" + model.id(),
            name = "Remove…", isAllowed = model.mayRemove(), namespace = model.namespace(),
            role = model.enrollment().isPresent() ? "administrator" : "operator")
    @endif
    @if(model.mayAdminister() && !model.row().get().isRevoked())
    @if(model.hasKnownCredentials())
    <a class="button" id="revoke" href="/namespaces/${model.namespace()}/revoke-nodes?node=${model.id()}">Revoke…</a>
    @else
    <a class="button" id="block-serial" href="/certificates/block?member=${model.namespace()}/node/${model.id()}">Block
        a certificate…</a>
    @endif
    @endif
</div>
@endif
</div>
@if(model.isAbsent())
<section class="card happened" aria-labelledby="h-events">
    <h2 id="h-events">What happened</h2>
    ${reasons}
    ${events}
</section>
@endif
@if(model.problem().isPresent())
<section class="card" aria-labelledby="h-problem">
    <h2 id="h-problem">Problem</h2>
    @template.part.problem(problem = model.problem().get(), now = model.now())
    @if(model.isClustered())
        <p class="small">Each gateway shows only its own refusals.
            If the node uses another one, also open this page on <a href="/gateways">that gateway</a>.</p>
    @endif
</section>
@endif
@if(!model.issues().isEmpty())
<section class="card attention" aria-label="Needs attention" data-testid="attention">
    <ul class="issues">@for(var issue : model.issues())@template.part.issue(row = new IssueRow(issue,
                List.of(model.cluster())), now = model.now(), isOpen = true, hasAction = false)@endfor</ul>
</section>
@endif
@if(model.isManaged())@template.enrollment.node(model = model)@endif
@if(report.isPresent())
!{var details = report.get();}
!{var node = details.node();}
<div class="halves">
    <section class="card" aria-labelledby="h-registration">
        <h2 id="h-registration">Registration</h2>
        <dl class="facts">
            <dt>Address</dt><dd><code>${node.details().address()}</code>
                <button class="button copy" type="button" data-copy="${node.details().address()}">Copy</button></dd>
            !{String source = node.details().sourceAddress();}
            !{Content origin = source == null ? @`<span class="muted">unknown</span>` : @`<code>${source}</code>`;}
            <dt>Source address</dt><dd data-testid="source">${origin}@if(model.changedSource().isPresent())<span
                class="muted">, now connected from</span> <code>${model.changedSource().get()}</code>@endif</dd>
            !{var joinedAt = node.entry().joinedAt();}
            <dt>Registered</dt><dd><time datetime="${joinedAt.toString()}">${Formats.timestamp(joinedAt)}</time>,
                <span class="nowrap">${Durations.ago(joinedAt, model.now())}</span></dd>
            <dt>Heartbeat interval</dt><dd>${Durations.describe(details.heartbeatInterval())}</dd>
            <dt>@template.part.word(word = "epoch", id = "epoch", content = @`Epoch`)</dt>
            <dd class="num">${Formats.number(node.entry().epoch())}</dd>
            @if(node.details().run() != null)<dt>Run</dt><dd><code>${node.details().run()}</code></dd>@endif
            <dt>Incarnation</dt><dd>@if(details.incarnation() == 0)<span class="muted">not sent
                    by the client</span>@else<code>${details.incarnationText()}</code>@endif</dd>
            !{var version = node.details().clientVersion();}
            <dt>Client version</dt><dd>@if(version == null)<span class="muted">unknown</span>@else${version}@endif</dd>
            @if(node.claim().isPresent())
            <dt>Reported leader</dt><dd data-testid="claim">
                @template.part.claim(claim = node.claim().get())<span class="muted">,
                    ${Durations.ago(node.claim().get().at(), model.now())}</span></dd>
            @endif
            <dt>Capabilities</dt>
            <dd>
                @if(node.details().capabilities().isEmpty())<span class="muted">none</span>@endif
                @for(var capability : node.details().capabilities())<span class="tag">${capability}</span> @endfor
            </dd>
        </dl>
        <h2>Metadata</h2>
        @if(node.details().metadata().isEmpty())
            <p class="muted">None.</p>
        @else
        <dl class="facts">
            @for(var entry : model.metadata().entrySet())<dt>${entry.getKey()}</dt><dd>${entry.getValue()}</dd>@endfor
        </dl>
        @endif
    </section>
    <section class="card" aria-labelledby="h-credentials" data-testid="credentials">
        <h2 id="h-credentials">Certificate and token</h2>
        @if(details.connections().isEmpty())
            <p class="muted">Certificate and token details are available only while the node is connected.</p>
        @else
        !{var connection = details.connections().get(details.connections().size() - 1);}
        !{var certificate = connection.certificate();}
        <dl class="facts">
            <dt>Identity</dt><dd><code>${connection.spiffeId()}</code></dd>
            <dt>Connected from</dt>
            <dd><code>${connection.address()}</code>@if(details.connections().size() > 1) <span class="muted">and
                    ${Formats.count(details.connections().size() - 1, "other address", "other addresses")}</span>@endif
            </dd>
            <dt>Certificate expires</dt><dd>in ${Durations.describe(model.until(certificate.notAfter()))}, <time
                    datetime="${certificate.notAfter().toString()}">${Formats.timestamp(certificate.notAfter())}</time>
            </dd>
            <dt>Subject</dt><dd>${certificate.subject()}</dd>
            <dt>Issuer</dt><dd>${certificate.issuer()}</dd>
            <dt>Serial</dt><dd><code>${certificate.serial()}</code>
                <button class="button copy" type="button" data-copy="${certificate.serial()}">Copy</button></dd>
            <dt>SHA-256</dt><dd><code>${certificate.fingerprint()}</code></dd>
            @if(connection.token().isPresent())
            <dt>Token</dt><dd><code>${connection.token().get().id()}</code></dd>
            !{var expiresAt = connection.token().get().validUntil();}
            @if(expiresAt.isAfter(model.now()))<dt>Token expires</dt>
            <dd>in ${Durations.describe(model.until(expiresAt))}</dd>@else<dt>Token expired</dt>
            <dd>${Durations.ago(expiresAt, model.now())}</dd>@endif
            @else
            <dt>Token</dt><dd class="muted">none accepted on this connection yet</dd>
            @endif
        </dl>
        @endif
    </section>
</div>
@endif
@if(!model.blocks().isEmpty())
<section class="card" aria-labelledby="h-blocked">
    <h2 id="h-blocked">Blocked certificates</h2>
    @template.part.blocks(blocks = model.blocks(), access = model.access())
</section>
@endif
@if(!model.isAbsent())
<section class="card" aria-labelledby="h-events">
    <h2 id="h-events">Events</h2>
    ${events}
</section>
@endif
</div>
