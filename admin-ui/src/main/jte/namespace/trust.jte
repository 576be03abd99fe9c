@import io.rollcall.server.admin.namespace.NamespaceSettingsPage.Cards
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.text.Durations
@param Cards model
!{var trust = model.trust().get();}
!{var tokens = trust.tokens();}
<section class="card" aria-labelledby="h-trust" data-testid="trust">
    <h2 id="h-trust">Trust</h2>
    <dl class="facts">
        @for(var ca : trust.authorities())
        <dt>CA</dt>
        <dd>
            <p>${ca.subject()}</p>
            @template.namespace.deadline(time = ca.notAfter(), now = model.now(), ahead = "Expires", past = "Expired")
        </dd>
        @endfor
        <dt>CRL</dt>
        <dd>
            @if(trust.crl().isPresent())
            !{var crl = trust.crl().get();}
            <p>${Formats.count(crl.revoked(), "revoked certificate", "revoked certificates")}</p>
            @if(crl.nextUpdate().isPresent())
            @template.namespace.deadline(time = crl.nextUpdate().get(), now = model.now(),
                    ahead = "Next update due", past = "Update was due")
            @endif
            @else
            <span class="muted">none</span>
            @endif
        </dd>
        <dt>Key set</dt>
        <dd>${Formats.count(trust.keys(), "key", "keys")}${trust.keySetHost().map(" from "::concat).orElse("")}</dd>
        <dt>Issuer</dt>
        <dd>${tokens.issuer().orElse("any")}</dd>
        <dt>Audience</dt>
        <dd>${tokens.audience()}</dd>
        @if(!trust.claimNames().isEmpty())<dt>Claims</dt><dd>${trust.claimNames()}</dd>@endif
        <dt>Tokens</dt>
        <dd>
            Valid for at most ${Durations.format(tokens.maxLifetime())}, and
            ${tokens.requireBinding() ? "must be" : "need not be"} bound to the certificate
        </dd>
    </dl>
    @if(model.mayChangeTrust())
    <p class="actions">
        <a class="button" id="change-trust" href="/namespaces/${model.summary().name()}/trust">Change trust…</a>
    </p>
    @endif
</section>
