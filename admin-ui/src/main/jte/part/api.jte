@import io.rollcall.server.admin.view.GatewayView
@import io.rollcall.server.admin.web.ApiEquivalent
@import io.rollcall.server.admin.web.ShellCommand
@param ApiEquivalent api
@param GatewayView gateway
<p><strong>JSON</strong> <a class="mono wrap" href="${api.path()}">${api.path()}</a></p>
<p><strong>curl</strong> <span class="muted">with an API token in <code>$TOKEN</code></span></p>
@template.part.command(text = ShellCommand.curl(api.path(), gateway))
@if(!gateway.console().hasOwnCertificate())
<p class="small muted">If curl does not trust the certificate, add <code>--cacert</code>
    with the file of the CA that issued it.</p>
@endif
@if(!api.command().isEmpty())
<p><strong>Command line</strong></p>
@template.part.command(text = api.command())
@endif
