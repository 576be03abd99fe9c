@import io.rollcall.server.admin.view.TrustReport
@import io.rollcall.text.Durations
@param TrustReport trust
!{var tokens = trust.tokens();}
<p class="muted">Sign the token with one of the namespace's keys. It needs these claims:</p>
<dl class="facts" data-testid="claims">
    @if(tokens.issuer().isPresent())<dt>iss</dt><dd class="mono">${tokens.issuer().get()}</dd>@endif
    <dt>aud</dt>
    <dd class="mono">${tokens.audience()}</dd>
    @if(trust.claimNames().isEmpty())
    <dt>sub</dt>
    <dd>The same SPIFFE ID</dd>
    @else
    <dt>${trust.claimNames()}</dt>
    <dd>As in the namespace's <code>token-claims</code></dd>
    @endif
    <dt>exp</dt>
    <dd>A lifetime of at most ${Durations.format(tokens.maxLifetime())}</dd>
    @if(tokens.requireBinding())<dt>cnf</dt><dd>The certificate's thumbprint in <code>x5t#S256</code></dd>@endif
</dl>
