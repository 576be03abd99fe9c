@import io.rollcall.server.tenant.blocklist.CertificateBlock
@import io.rollcall.server.admin.web.CertificateLinks
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.viewer.RoleBindings
@import io.rollcall.server.admin.viewer.Role
@import java.util.List
@param List<CertificateBlock> blocks
@param RoleBindings access
<table class="table stack" data-testid="blocks">
    <thead><tr><th scope="col">Member</th><th scope="col">Serial number</th>
            <th scope="col">Blocked at</th><th scope="col">Blocked by</th><th scope="col">Reason</th>
            <th scope="col"><span class="sr">Unblock</span></th></tr></thead>
    <tbody>
    @for(var block : blocks)
    !{var certificate = block.certificate();}
    <tr data-serial="${certificate.serial()}">
<th scope="row" class="wrap mono">${certificate.member()}</th>
<td data-label="Serial number" class="wrap mono">${certificate.serial()}</td>
<td data-label="Blocked at" class="num">
    <time datetime="${block.at().toString()}">${Formats.timestamp(block.at())}</time></td>
<td data-label="Blocked by" class="wrap">${block.by()}</td>
<td data-label="Reason" class="wrap">${block.reason()}</td>
<td>@if(access.allows(Role.ADMINISTRATOR, certificate.namespace()))<a class="button copy"
        href="${CertificateLinks.unblock(certificate)}">Unblock…<span class="sr">
            ${certificate.description()}</span></a>@else<span class="muted">Only administrators can unblock</span>@endif
</td>
    </tr>
    @endfor
    </tbody>
</table>
