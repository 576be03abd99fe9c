@import io.rollcall.server.admin.namespace.AuthoritiesModel
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.node.NodeFilter.State
@param AuthoritiesModel model
!{var name = model.name();}
!{var namespace = model.namespace();}
!{long outdated = model.nodes().stream().filter(State.OUTDATED::includes).count();}
    <section class="card" aria-labelledby="h-cas" data-testid="cas">
        <h2 id="h-cas">Certificate authorities</h2>
        <dl class="facts">
            @for(var ca : namespace.trusted(model.now()))
            <dt>CA ${ca.generation()}</dt>
            <dd>
                <p>@if(ca.equals(namespace.signing(model.now())))<strong>Issues credentials</strong>@else Trusted@endif
                </p>
                @for(var step : model.schedule(ca))
                    <p class="small">${step.label()} @template.part.when(time = step.time(), now = model.now()),
                        <span class="nowrap">${Formats.timestamp(step.time())}</span></p>
                @endfor
            </dd>
            @endfor
        </dl>
        @if(outdated > 0)
            <p><a id="outdated" href="/namespaces/${name}?state=outdated">${Formats.count(outdated,
                        "identity lacks", "identities lack")} the current addresses or CAs</a></p>
        @endif
        @if(model.isRotating())
            <p class="small">A rotation is in progress, and takes each step as soon as no holder of an
                unexpired certificate is outdated, whether it is running or not.@if(!model.rotationHolders().isEmpty())
                <span data-testid="holders">It waits for ${model.rotationHolders()}.</span>@endif</p>
            @template.part.action(href = "/namespaces/" + name + "/rotate-ca", name = "Force next step…",
                    isAllowed = model.mayAdminister(), namespace = name, role = "administrator")
        @else
            @template.part.action(href = "/namespaces/" + name + "/rotate-ca", name = "Rotate CA…",
                    isAllowed = model.mayAdminister(), namespace = name, role = "administrator")
        @endif
    </section>
