@import io.rollcall.server.admin.account.IssuedCredential
@import java.util.List
@param List<IssuedCredential> credentials
<%-- The links open new tabs, so that this list stays on screen. It depends on the roles that the user has just lost,
     and cannot be shown again. --%>
<ul class="credentials" data-testid="credentials">
    @for(var credential : credentials)
        <li><a href="${credential.revokePath()}" target="_blank">${credential.name()}</a> <span class="muted">${credential.access()}; created by ${credential.createdBy()}</span></li>
    @endfor
</ul>
