@import io.rollcall.server.admin.overview.GettingStarted
@import io.rollcall.server.admin.overview.GettingStarted.Step
@param GettingStarted model
@if(model.step() == Step.CREATE_NAMESPACE)
<section class="card empty" data-testid="empty">
    <h2>No namespaces yet</h2>
    <p>A namespace holds the nodes of one cluster. Create one, and then connect its first node.</p>
    <p><a class="button primary" href="/create-namespace">Create a namespace</a></p>
</section>
@elseif(model.step() != Step.NONE)
<section class="card empty" data-testid="empty">
    <h2>No nodes yet</h2>
    <p>Connect your first node. It will appear here automatically.</p>
    <ol>
        @if(model.step() == Step.ENROLL)
        <li>Create a join token, and run one command on the node to get its credentials.</li>
        <li>Register the node with the CLI, or from Java or Python.</li>
        @else
        <li>Give the node a certificate and a token for its namespace.</li>
        <li>Connect the node to <code>${model.address()}</code> over TLS and call <code>RegisterNode</code>.</li>
        @endif
        <li>The first node in a namespace bootstraps the cluster. All other nodes join that cluster.</li>
    </ol>
    <p><a class="button primary" href="/connect">Connect a node</a></p>
</section>
@endif
