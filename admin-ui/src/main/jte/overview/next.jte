@import io.rollcall.adminui.overview.GettingStarted
@param GettingStarted model
@if(model.isVisible())
<section class="card empty" data-testid="empty">
    <h2>No nodes yet</h2>
    <p>Connect your first node. It will appear here automatically.</p>
    <ol>
        <li>Give the node a certificate and a token for its namespace.</li>
        <li>Connect the node to <code>${model.address()}</code> over TLS and call <code>RegisterNode</code>.</li>
        <li>The first node in a namespace bootstraps the cluster. All other nodes join that cluster.</li>
    </ol>
    <p><a class="button primary" href="/connect">Connect a node</a></p>
</section>
@endif
