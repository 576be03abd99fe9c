@import io.rollcall.server.admin.jointoken.connect.Language
@import io.rollcall.server.admin.jointoken.connect.JoinTokenModel
@import io.rollcall.server.admin.web.EnrollmentLinks
@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.web.Parameters
@import io.rollcall.server.tenant.jointoken.JoinTokenRecord.State
@param JoinTokenModel model
!{var token = model.token();}
!{var namespace = token.namespace().name();}
!{var directory = JoinTokenModel.directory(token);}
!{var enrollsEachStart = JoinTokenModel.enrollsEachStart(token, model.policy());}
<div class="split connect">
    <section class="card" aria-labelledby="h-use" data-testid="use">
        @if(JoinTokenModel.enrollsNodes(token))
        <h2 id="h-use">2. Start the node in the same shell</h2>
        @if(enrollsEachStart)
        <p class="muted">Paste one of these samples. Each start of Python, Java or torchrun is a new node, so you can
            repeat both steps in another terminal or on another machine.</p>
        @else
        <p class="muted">The node enrolls at its first start, keeps its credentials in <code>${directory}</code>,
            and renews them automatically.@if(token.options().maxUses() > 1) On one machine, give each node its own
            directory.@endif</p>
        @endif
        @template.connect.once(policy = model.policy())
        @for(var language : Language.values())
        <details class="options" id="in-${Parameters.enumValue(language)}" open="${language == Language.PYTHON}">
            <summary id="in-${Parameters.enumValue(language)}-summary">${language.title()}</summary>
            @template.connect.sample(language = language, code = model.sample(language))
        </details>
        @endfor
        @else
        <h2 id="h-use">2. Use the credentials in the same shell</h2>
        <div class="program"><pre tabindex="0">rollcall enroll --credentials ${directory}
rollcall node list --credentials ${directory}</pre></div>
        @endif
        <p class="small">Any other program reads <code>cert.pem</code>, <code>key.pem</code>, <code>token.jwt</code> and
            <code>ca.pem</code> from a directory, while <code>rollcall enroll --credentials ${directory} --keep</code>
            renews them.</p>
    </section>
    <section class="card" aria-labelledby="h-steps">
        <h2 id="h-steps">Progress of join token ${token.id()}</h2>
        <p class="muted">The token enrolls ${token.options().describe()}@if(token.state(model.now()) == State.USABLE),
            and can be used until ${Formats.timestamp(token.expiresAt())}@endif.@if(token.options().maxUses() > 1)
            It was used ${Formats.number(token.uses())} of ${Formats.number(token.options().maxUses())} times.
            The steps follow the node that enrolled last.@endif</p>
        @template.connect.steps(steps = model.steps(), now = model.now())
        @if(model.isComplete() && JoinTokenModel.enrollsNodes(token))
            !{var node = token.lastEnrolled().name();}
            <p><a id="connected" href="/namespaces/${namespace}/nodes/${node}">Node ${node} is connected</a></p>
        @elseif(token.uses() == 0)
            <p class="small">This list updates automatically. Some failures appear only in the command's
                output, such as an unreachable gateway, a wrong host name or clock skew.
                In a gateway cluster, each gateway shows only its own refusals. If you have lost the command,
                <a href="${EnrollmentLinks.revoke(token)}">revoke this token</a> and create another.</p>
        @elseif(!model.isComplete())
            <p class="small">This list updates automatically.@if(!enrollsEachStart) If the node does not connect,
                run <code>rollcall doctor --credentials ${directory}</code> on it.@endif</p>
        @endif
        <p class="actions"><a class="button" id="another" href="/connect?namespace=${namespace}">Connect another
                node</a> <a class="button" id="join-tokens" href="${EnrollmentLinks.tokens(namespace)}">Join tokens</a>
        </p>
    </section>
</div>
