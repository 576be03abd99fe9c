@import io.rollcall.server.admin.view.IdentityRow
@import io.rollcall.server.tenant.identity.EnrolledIdentity.State
@param IdentityRow row
@if(row.state() == State.ENROLLED)
    ${row.identity().ephemeral() ? "ephemeral" : "enrolled"}
@else
    <span class="sign ${row.state() == State.REVOKED ? "problem" : "warning"}">${row.state().label()}</span>
@endif
@if(row.isOutdated())
    <span class="tag" title="Has not yet learned the current gateway addresses and CAs">outdated</span>
@endif
