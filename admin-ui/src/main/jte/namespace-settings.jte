@import io.rollcall.server.admin.actions.SettingsModel
@import io.rollcall.server.admin.page.EnrollmentLinks
@import io.rollcall.text.ActionWarnings
@param SettingsModel model
!{var fields = model.fields();}
<div class="page">
<section class="card narrow">
    <h1>@if(model.isNew())Create a namespace@else Configure ${model.name()}@endif</h1>
    @if(!model.refusal().isEmpty())<p class="refusal" role="alert">${model.refusal()}</p>@endif
    @if(!model.obstacle().isEmpty())
    <p data-testid="obstacle">${model.obstacle()}</p>
    @else
    <p class="muted">@if(model.isNew())A namespace holds the nodes of one cluster. The gateway creates a CA for it, and issues and renews the nodes' credentials.@else Changes apply on all gateways. Issued credentials keep their lifetime.@endif</p>
    <form class="form" method="post">
        <input type="hidden" name="csrf" value="${model.csrf()}">
        @if(model.isNew())
        @template.part.field(name = "name", label = "Name", value = model.name(), hint = model.nameHint(), isRequired = true)
        @else
        <input type="hidden" name="version" value="${model.version()}">
        @endif
        @template.part.field(name = "lifetime", label = "Credential lifetime", value = fields.lifetime(), hint = "From 30s to 7d. Leave it empty for 24h, or 1h for pods. Nodes renew their credentials after half of this time.")
        @if(model.isNew())
        @template.part.policy(selected = fields.bootstrapPolicy())
        @endif
        <label class="confirm"><input type="checkbox" name="certificate_only" value="yes" checked="${fields.certificateOnlyDiscovery()}" aria-describedby="certificate-only-hint"> Allow discovery without a token</label>
        <span class="small" id="certificate-only-hint">xDS clients then need only a certificate to list the nodes.</span>
        @if(model.teams().isEmpty())
        <details class="options" open="${fields.hasKubernetesRule()}">
            <summary>Kubernetes rule</summary>
            <div class="form">
                <p class="small">The pods of one StatefulSet enroll with their service account token, and need no secret. Anyone who can start pods under that account can take any of the node IDs. For no rule, leave all fields empty.</p>
                @if(!model.isNew())<p>${ActionWarnings.OF_CHANGING_A_KUBERNETES_RULE}</p>@endif
                @template.part.field(name = "pod_namespace", label = "Kubernetes namespace", value = fields.rule().namespace())
                @template.part.field(name = "service_account", label = "Service account", value = fields.rule().serviceAccount())
                @template.part.field(name = "stateful_set", label = "StatefulSet", value = fields.rule().statefulSet())
                @template.part.field(name = "node_ids", label = "Node IDs", value = fields.rule().nodeIds(), hint = "A range, such as 0-7. A pod gets the first ID plus its ordinal.")
                @template.part.field(name = "issuer", label = "Token issuer", value = fields.rule().issuer(), hint = "Leave this and the next two fields empty if the pods run in the gateway's Kubernetes cluster.")
                @template.part.field(name = "jwks", label = "JWKS URL", value = fields.rule().jwks())
                <label for="jwks_ca">JWKS CA</label>
                <textarea class="mono" id="jwks_ca" name="jwks_ca" rows="3" spellcheck="false" aria-describedby="jwks_ca-hint">${fields.rule().jwksCa()}</textarea>
                <span class="small" id="jwks_ca-hint">The PEM certificates that verify the JWKS URL. If empty, the JVM's trust store is used.</span>
            </div>
        </details>
        @endif
        <button class="button primary" type="submit">${model.isNew() ? "Create namespace" : "Save settings"}</button>
    </form>
    @endif
    <p><a href="${model.isNew() ? "/namespaces" : EnrollmentLinks.settings(model.name())}">Cancel</a></p>
</section>
</div>
