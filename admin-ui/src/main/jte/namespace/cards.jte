@import io.rollcall.server.admin.namespace.NamespaceSettingsPage.Cards
@import io.rollcall.server.admin.web.Formats
@param Cards model
!{var summary = model.summary();}
<div class="column">
    @if(model.enrollment().isPresent())@template.enrollment.namespace(model = model.enrollment().get())@endif
    @if(model.enrollment().isPresent())
    !{var issuance = model.enrollment().get().namespace().issuance();}
    <section class="card" aria-labelledby="h-creation">
        <h2 id="h-creation">Creation</h2>
        <p class="small">${issuance.creatorLabel()} created the namespace at ${Formats.timestamp(issuance.createdAt())}.</p>
    </section>
    @endif
    <section class="card" aria-labelledby="h-recovery">
        <h2 id="h-recovery">Recovery</h2>
        <p class="small">The cluster is in @template.part.word(word = "epoch", id = "epoch", content = @`epoch ${Formats.number(summary.epoch())}`). Reset it to start a new one. Clear the leader if a wrong @template.part.word(word = "term", id = "term", content = @`term`) blocks the real leader's reports.</p>
        <div class="actions">
            @template.part.action(href = "/namespaces/" + summary.name() + "/reset", name = "Reset cluster…", isAllowed = model.mayReset(), namespace = summary.name())
            @if(model.mayReset() && (summary.term() > 0 || summary.leader().isPresent()))<a class="button" id="clear-leader" href="/namespaces/${summary.name()}/clear-leader">Clear leader…</a>@endif
        </div>
    </section>
    @if(model.enrollment().isPresent() && model.enrollment().get().mayDelete())
    <section class="card" aria-labelledby="h-delete">
        <h2 id="h-delete">Deletion</h2>
        <p class="small">Deleting the namespace disconnects all nodes, and deletes its CA and join tokens.</p>
        <p class="actions"><a class="button" id="delete" href="/namespaces/${summary.name()}/delete">Delete namespace…</a></p>
    </section>
    @endif
</div>
