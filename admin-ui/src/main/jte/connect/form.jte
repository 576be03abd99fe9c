@import io.rollcall.server.admin.web.Subjects
@import io.rollcall.server.admin.jointoken.connect.TokenFormModel
@import io.rollcall.server.admin.web.EnrollmentLinks
@param TokenFormModel model
!{var name = model.namespace().name();}
!{var fields = model.fields();}
<div class="split connect">
    <section class="card" aria-label="Setup">
        <form class="filter" method="get" data-filter>
            @template.connect.picker(namespaces = model.namespaces(), selected = name)
            <noscript><button class="button" type="submit">Show</button></noscript>
        </form>
        @if(model.mayCreate())
        <p>A join token lets a node get its own credentials when it starts. @if(model.isExperiment())By default,
            the token lasts for 24 hours and a thousand starts, each of which is a new node.@else By default, the token
            enrolls one node under the next free ID, and expires in an hour.@endif</p>
        <div class="form create-token">
            <input type="hidden" name="namespace" value="${name}" form="create-token" data-mirrors="connect-namespace">
            <%-- A refresh must not bind the preserved options to a later namespace of this name. --%>
            <input type="hidden" name="subject" id="subject-${name}" form="create-token" data-preserve
                   value="${Subjects.ofNamespace(name, model.namespace().id())}">
            <details class="options" id="token-options-${model.policy().wireName()}"
                open="${!model.hasSuggestedFields()}" data-preserve>
                <summary id="token-options-summary">Options</summary>
                <div class="form">
                    @template.part.field(name = "identity", label = "Identity", value = fields.identity(),
                            form = "create-token", hint = "A node ID such as 3, a range such as 0-7,"
                            + " operator/NAME or reader/NAME." + " Leave it empty for the next free node ID."
                            + " If you name an enrolled identity, its key is replaced.")
                    @template.part.field(name = "uses", label = "Uses", value = fields.uses(), form = "create-token",
                            hint = "The number of nodes that can enroll with the token")
                    @template.part.field(name = "lifetime", label = "Lifetime", value = fields.lifetime(),
                            form = "create-token", hint = "How long the token can be used, such as 10m or 7d")
                    @template.part.field(name = "description", label = "Description", value = fields.description(),
                            form = "create-token", hint = "The token's purpose, such as CI runners")
                    <label class="confirm"><input type="checkbox" name="ephemeral" form="create-token"
                            checked="${fields.ephemeral()}"> Ephemeral: forget each node once it is gone, and reuse its
                        ID. Not for members with disks.</label>
                </div>
            </details>
            <button class="button primary" id="create" type="submit" form="create-token">Create join token</button>
        </div>
        @else
        <p data-testid="obstacle">A node needs a join token to get its credentials.
            Creating one requires the administrator role in ${name}.
            Ask an administrator to open this page, or to run <code>rollcall join-token create ${name}</code>.</p>
        @endif
        <p class="small">The <a href="${EnrollmentLinks.tokens(name)}">Join tokens</a> tab lists the existing
            tokens@if(model.namespace().kubernetes() != null), and has the command for pods, which need no secret@endif.
        </p>
    </section>
</div>
