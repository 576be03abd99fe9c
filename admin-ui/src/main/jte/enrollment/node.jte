@import io.rollcall.server.admin.nodes.NodeModel
@import io.rollcall.server.admin.page.EnrollmentLinks
@import io.rollcall.server.tenant.state.EnrolledIdentity.State
@param NodeModel model
<section class="card" aria-labelledby="h-enrollment" data-testid="enrollment">
    <h2 id="h-enrollment"><a id="enrollment" href="${EnrollmentLinks.page(model.namespace())}">Enrollment</a></h2>
    @if(model.enrollment().isEmpty())
        <p class="muted">This node is not enrolled. <a href="/connect?namespace=${model.namespace()}&identity=${model.id()}">Enroll it</a></p>
    @else
    !{var row = model.enrollment().get();}
    !{var identity = row.identity();}
    !{var isRevoked = row.state() == State.REVOKED;}
    <dl class="facts">
        <dt>State</dt><dd>@template.enrollment.state(label = row.state().label(), isValid = row.state() == State.ENROLLED, revocation = identity.revocation())</dd>
        <dt>Enrolled</dt><dd>@template.part.when(time = identity.enrolledAt(), now = model.now()) with ${row.origin()}</dd>
        <dt>Last renewal</dt><dd>@template.enrollment.renewal(row = row, now = model.now())<span class="muted">from CA ${identity.authority()}</span>@if(row.isOutdated()) <span class="tag">outdated</span>@endif</dd>
        <dt>Key</dt><dd><code>${identity.key()}</code></dd>
    </dl>
    <div class="actions">
        @template.part.action(href = isRevoked ? EnrollmentLinks.forget(identity) : EnrollmentLinks.revoke(identity), name = isRevoked ? "Forget node…" : "Revoke node…", isAllowed = model.mayAdminister(), namespace = model.namespace(), role = "administrator")
        @if(model.mayAdminister() && !isRevoked && identity.pod() == null)<a class="button" id="replace-key" href="/connect?namespace=${model.namespace()}&identity=${model.id()}">Replace key…</a>@endif
    </div>
    @endif
</section>
