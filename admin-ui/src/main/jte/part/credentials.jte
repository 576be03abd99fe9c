@import io.rollcall.admin.AccountTypes.RemainingCredential
@import java.util.List
@param List<RemainingCredential> credentials
@param boolean offersRevocation = true
<%-- The links open new tabs, so that this list stays on screen. It may depend on roles that a user has just lost, and
     then cannot be shown again. --%>
<ul class="credentials" data-testid="credentials">
    @for(var credential : credentials)
        <li>
            @if(offersRevocation)<a href="${credential.revokePath()}"
                target="_blank">${credential.name()}</a>@else${credential.name()}@endif
            <span class="muted">${credential.access()}; created by ${credential.createdBy()}</span>
            @if(offersRevocation && credential.command() != null)<br><code>${credential.command()}</code>@endif
        </li>
    @endfor
</ul>
