@import io.rollcall.server.admin.enrollment.EnrollmentModel
@import io.rollcall.server.admin.page.Formats
@import io.rollcall.server.admin.nodes.NodeFilter.State
@param EnrollmentModel model
!{var name = model.name();}
!{var namespace = model.namespace();}
!{var settings = namespace.settings();}
!{var rule = settings.kubernetes();}
!{long outdated = model.nodes().stream().filter(State.OUTDATED::includes).count();}
    <section class="card" aria-labelledby="h-cas" data-testid="cas">
        <h2 id="h-cas">Certificate authorities</h2>
        <dl class="facts">
            @for(var ca : namespace.trusted(model.now()))
            <dt>CA ${ca.generation()}</dt>
            <dd>
                <p>@if(ca.equals(namespace.signing(model.now())))<strong>Issues credentials</strong>@else Trusted@endif</p>
                @for(var step : model.schedule(ca))<p class="small">${step.label()} @template.part.when(time = step.time(), now = model.now()), <span class="nowrap">${Formats.timestamp(step.time())}</span></p>@endfor
            </dd>
            @endfor
        </dl>
        @if(outdated > 0)<p><a id="outdated" href="/namespaces/${name}?state=outdated">${Formats.count(outdated, "identity lacks", "identities lack")} the current addresses or CAs</a></p>@endif
        @if(model.isRotating())
            <p class="small">A rotation is in progress, and takes each step as soon as no running node is outdated.</p>
            @template.part.action(href = "/namespaces/" + name + "/rotate-ca", name = "Force next step…", isAllowed = model.mayAdminister(), namespace = name, role = "administrator")
        @else
            @template.part.action(href = "/namespaces/" + name + "/rotate-ca", name = "Rotate CA…", isAllowed = model.mayAdminister(), namespace = name, role = "administrator")
        @endif
    </section>
    <section class="card" aria-labelledby="h-settings" data-testid="settings">
        <h2 id="h-settings">Credentials</h2>
        <dl class="facts">
            <dt>Credential lifetime</dt><dd>${Formats.duration(settings.credentialLifetime())}@if(rule != null && settings.explicitLifetime() == null), or ${Formats.duration(settings.podLifetime())} for pods@endif</dd>
            <dt>Discovery</dt><dd>Requires ${settings.certificateOnlyDiscovery() ? "only a certificate" : "a certificate and a token"}</dd>
            <dt>Kubernetes rule</dt>
            <dd>@if(rule == null)<span class="muted">none</span>@else Nodes ${rule.nodeIds().toString()} for StatefulSet <code>${rule.namespace()}/${rule.statefulSet()}</code> with service account <code>${rule.serviceAccount()}</code>@if(!rule.issuer().isEmpty()) of <code>${rule.issuer()}</code>@endif@endif</dd>
        </dl>
        @if(model.mayConfigure())
            <p class="actions"><a class="button" id="configure" href="/namespaces/${name}/configure">Configure…</a></p>
        @else
            <p class="small">Only an administrator of all namespaces, or of the namespace's team, can change these settings.</p>
        @endif
    </section>
