@import io.rollcall.server.admin.node.NodeModel
@import io.rollcall.server.tenant.identity.EnrolledIdentity.State
@param NodeModel model
<section class="card" aria-labelledby="h-enrollment" data-testid="enrollment">
    <h2 id="h-enrollment">Enrollment</h2>
    @if(model.enrollment().isEmpty())
        <p class="muted">This node is not enrolled.
            <a href="/connect?namespace=${model.namespace()}&identity=${model.id()}">Enroll it</a></p>
    @else
    !{var row = model.enrollment().get();}
    !{var identity = row.identity();}
    !{var isRevoked = row.state() == State.REVOKED;}
    <dl class="facts">
        <dt>State</dt><dd>@template.enrollment.state(label = row.state().label(),
                    isValid = row.state() == State.ENROLLED, revocation = identity.revocation())</dd>
        @if(identity.machineName() != null && identity.pod() == null)
            <dt>Name</dt>
            <dd>${identity.machineName()} <span class="muted">as reported by the machine, not verified</span></dd>
        @endif
        @if(identity.ephemeral())
            <dt>Ephemeral</dt>
            <dd>Removed automatically once the node is gone and its certificate has expired</dd>
        @endif
        <dt>Enrolled</dt><dd>@template.part.when(time = identity.enrolledAt(), now = model.now()) with ${row.origin()}
        </dd>
        <dt>Last renewal</dt><dd>@template.enrollment.renewal(row = row, now = model.now())<span class="muted">from CA
                ${identity.authority()}</span>@if(row.isOutdated()) <span class="tag">outdated</span>@endif</dd>
        <dt>Key</dt><dd><code>${identity.key()}</code></dd>
    </dl>
    @if(model.mayAdminister() && !isRevoked && identity.pod() == null && !identity.ephemeral())
    <p class="small">To reinstall the machine under the same ID,
        <a id="enroll-again" href="/connect?namespace=${model.namespace()}&identity=${model.id()}">create a join token
            for node ${model.id()}</a>.</p>@endif
    @endif
</section>
