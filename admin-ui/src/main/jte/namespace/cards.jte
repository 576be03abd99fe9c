@import io.rollcall.server.admin.namespace.NamespaceSettingsPage.Cards
@import io.rollcall.server.admin.web.Formats
@param Cards model
!{var name = model.summary().name();}
!{var epoch = Formats.number(model.summary().epoch());}
<div class="column">
    @if(model.trust().isPresent())@template.namespace.trust(model = model)@endif
    @if(model.enrollment().isPresent())
    @template.enrollment.namespace(model = model.enrollment().get())
    !{var issuance = model.enrollment().get().namespace().issuance();}
    <section class="card" aria-labelledby="h-creation">
        <h2 id="h-creation">Creation</h2>
        <p class="small">
            ${issuance.creatorLabel()} created the namespace at ${Formats.timestamp(issuance.createdAt())}.
        </p>
    </section>
    @endif
    <section class="card" aria-labelledby="h-recovery">
        <h2 id="h-recovery">Recovery</h2>
        <p class="small">
            The cluster is in @template.part.word(word = "epoch", id = "epoch", content = @`epoch ${epoch}`).
            Reset it to start a new one. Clear the leader if a wrong
            @template.part.word(word = "term", id = "term", content = @`term`) blocks the real leader's reports.
        </p>
        <div class="actions">
            @template.part.action(href = "/namespaces/" + name + "/reset", name = "Reset cluster…",
                    isAllowed = model.mayReset(), namespace = name)
            @if(model.mayClearLeader())
            <a class="button" id="clear-leader" href="/namespaces/${name}/clear-leader">Clear leader…</a>
            @endif
        </div>
    </section>
    @if(model.mayDelete())
    <section class="card" aria-labelledby="h-delete">
        <h2 id="h-delete">Deletion</h2>
        <p class="small">
            Deleting the namespace disconnects all nodes, and deletes
            ${model.enrollment().isPresent() ? "its CA and join tokens" : "its state and its stored trust"}.
        </p>
        <p class="actions"><a class="button" id="delete" href="/namespaces/${name}/delete">Delete namespace…</a></p>
    </section>
    @endif
</div>
