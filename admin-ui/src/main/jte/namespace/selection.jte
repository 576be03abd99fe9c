@import io.rollcall.server.admin.namespace.NamespaceModel
@param NamespaceModel model
!{var path = "/namespaces/" + model.summary().name();}
<form class="selection" id="selection" action="${path}/evict-nodes">
    <strong class="num" id="selected"></strong>
    <p><button class="button" id="evict" type="submit">Evict…</button> <span class="small">Stops the node.</span></p>
    @if(model.mayRevoke())
    <p>
        <button class="button" id="revoke" type="submit" formaction="${path}/revoke-nodes">Revoke…</button>
        <span class="small">Stops it and locks it out.</span>
    </p>
    @endif
    @if(model.mayRemove())
    <p>
        <button class="button" id="remove" type="submit" formaction="${path}/remove-nodes">Remove…</button>
        <span class="small">Retires a stopped node${model.isManaged() ? ", and frees its ID" : ""}.</span>
    </p>
    @endif
</form>
