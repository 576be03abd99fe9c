@import io.rollcall.server.admin.overview.GettingStarted
@import io.rollcall.server.admin.overview.GettingStarted.Step
@param GettingStarted model
@if(model.step() != Step.NONE)
<section class="card empty" aria-labelledby="h-first-steps" data-testid="empty">
    <h2 id="h-first-steps">First steps</h2>
    <ol class="steps">
        @template.overview.step(name = "Create a namespace", isDone = model.hasNamespace(), content = @`
            @if(!model.mayCreate())
                <p class="muted">A namespace holds the nodes of one cluster.
                    Ask an administrator for one, or for a role in an existing one.</p>
            @elseif(model.step() == Step.CREATE_NAMESPACE)
                <p class="muted">A namespace holds the nodes of one cluster.</p>
                <p><a class="button primary" href="/create-namespace">Create a namespace</a></p>
            @else
                <p class="muted">This gateway has no master key, so each namespace needs your own CA.</p>
                <p><a class="button primary" href="/create-namespace/external">Create a namespace</a></p>
            @endif
        `)
        @template.overview.step(name = "Connect your first node", isDone = false, content = @`
            @if(model.step() == Step.CREATE_NAMESPACE || model.step() == Step.ENROLL)
                <p class="muted">With a join token, a node gets its credentials when it starts.
                    The first node bootstraps the cluster, and the others join it.</p>
            @else
                <p class="muted">The node needs a certificate and a token for its namespace.
                    It connects to <code>${model.address()}</code> over TLS, and calls <code>RegisterNode</code>.</p>
            @endif
            @if(model.hasNamespace())<p><a class="button primary" href="/connect">Connect a node</a></p>@endif
        `)
        @if(model.backup().isPresent())
        @template.overview.step(name = "Back up the gateway", isDone = model.backup().get().last().isPresent(),
                content = @`
            <p class="muted">Copy the configuration directory to a safe place now, because backups do not contain its
                keys. Then copy each daily backup to another machine.</p>
            <p><a class="button" href="/security#backups">Set up backups</a></p>
        `)
        @endif
    </ol>
</section>
@endif
