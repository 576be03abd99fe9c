@import io.rollcall.server.admin.jointoken.connect.ConnectModel
@import io.rollcall.server.admin.node.JoinStep
@import io.rollcall.server.admin.jointoken.connect.Language
@import io.rollcall.server.admin.web.Parameters
@param ConnectModel model
<div class="page">
@if(model.namespaces().isEmpty())
<section class="card" data-testid="no-namespace">
    <p>There are no namespaces. <a href="/create-namespace">Create a namespace</a> first.</p>
</section>
@else
<div class="split connect">
    <section class="card" aria-label="Setup">
        <form class="filter" method="get" data-filter>
            @template.connect.picker(namespaces = model.namespaces(), selected = model.namespace())
            <span class="field"><label for="connect-node">Node ID</label>
            <input class="id" id="connect-node" type="number" name="node" min="0" max="2147483647"
                value="${model.node()}" data-preserve></span>
            <input type="hidden" name="language" value="${Parameters.enumValue(model.language())}">
            <noscript><button class="button" type="submit">Show</button></noscript>
        </form>
        <h2>1. Certificate and token</h2>
        <p class="muted">The node needs <code>cert.pem</code>, <code>key.pem</code>, <code>token.jwt</code>
            and the gateway's <code>ca.pem</code> in one directory. The examples on this page call that directory
            <code>${model.credentialsDirectory()}</code>.</p>
        <p class="muted">Issue the certificate from the namespace's CA, with this SPIFFE ID as its URI:</p>
        <div class="program"><pre tabindex="0" data-testid="identity">${model.spiffeId()}</pre></div>
        @if(model.trust().isPresent())@template.connect.claims(trust = model.trust().get())@endif
        <h2>2. Register the node</h2>
        <p class="muted">In the node's shell, run this command, and then one of the samples.</p>
        <div class="program"><pre tabindex="0" data-testid="environment">${model.environment()}</pre><button
                class="button copy" type="button" data-copy="${model.environment()}">Copy</button></div>
        @template.connect.once(policy = model.policy())
        <p class="languages">@for(var language : Language.values())<a class="button"
                id="in-${Parameters.enumValue(language)}" href="${model.urlFor(language)}"
                aria-current="${String.valueOf(language == model.language())}">${language.title()}</a> @endfor</p>
        @template.connect.sample(language = model.language(), code = model.sampleCode())
    </section>
    <section class="card" aria-labelledby="h-steps">
        <h2 id="h-steps">Connection progress for node ${model.node()} in ${model.namespace()}</h2>
        @template.connect.steps(steps = JoinStep.of(model.diagnosis()), now = model.now())
        @if(model.diagnosis().isWorking())
            <p><a href="/namespaces/${model.namespace()}/nodes/${model.node()}">Node ${model.node()} is connected</a>
            </p>
        @elseif(model.diagnosis().problem().isPresent())
            <p class="small">This list updates automatically.</p>
        @else
            <p class="small">This list updates automatically. If no step completes, the node cannot reach
                <code>${model.gateway().address()}</code>, or the node and the gateway do not trust each other's
                certificates. To find out which, copy the command line from the API menu on this page, and run
                it on the node. If the gateway refuses a connection before it can identify the node, the refusal
                appears on the <a href="/security">Security</a> page for users with access to all namespaces.
                In a gateway cluster, each gateway shows only its own refusals.</p>
        @endif
    </section>
</div>
@endif
</div>
